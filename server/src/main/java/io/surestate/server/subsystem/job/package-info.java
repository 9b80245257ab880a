/** Jobs: admission, lookup and the Jobs gRPC service. */
@NullMarked
package io.surestate.server.subsystem.job;

import org.jspecify.annotations.NullMarked;

/** The cluster about itself: status, servers, digests. */
@NullMarked
package io.surestate.server.subsystem.cluster;

import org.jspecify.annotations.NullMarked;

/** The Scheduling gRPC service: tenants, advance reservations, the queue and explanations. */
@NullMarked
package io.surestate.server.subsystem.queue;

import org.jspecify.annotations.NullMarked;

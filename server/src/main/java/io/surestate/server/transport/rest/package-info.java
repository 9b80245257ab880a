/** The HTTP API: translates JSON requests into calls of the gRPC services. Each subsystem lists its routes. */
@NullMarked
package io.surestate.server.transport.rest;

import org.jspecify.annotations.NullMarked;

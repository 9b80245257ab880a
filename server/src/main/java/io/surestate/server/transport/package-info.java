/** The ports: gRPC, the HTTP API that translates to it, and the web console. */
@NullMarked
package io.surestate.server.transport;

import org.jspecify.annotations.NullMarked;

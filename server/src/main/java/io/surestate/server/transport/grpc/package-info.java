/** Bounds the memory of gRPC messages, before requests are parsed and until replies are sent. */
@NullMarked
package io.surestate.server.transport.grpc;

import org.jspecify.annotations.NullMarked;

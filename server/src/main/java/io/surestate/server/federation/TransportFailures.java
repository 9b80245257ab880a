package io.surestate.server.federation;

import io.grpc.Status;
import io.surestate.api.ProtocolMismatch;

/** Names the mistake in a peer's registration behind a failed connection. */
final class TransportFailures {
    private static final String CLIENT_PORT =
            " (expected: addresses with its client port, 7300 unless configured otherwise)";

    private TransportFailures() {}

    static String describe(Status status) {
        return ProtocolMismatch.of(status)
                .map(TransportFailures::describe)
                .orElseGet(() -> String.valueOf(
                        status.getCause() == null
                                ? status.getDescription()
                                : status.getCause().getMessage()));
    }

    private static String describe(ProtocolMismatch mismatch) {
        return switch (mismatch) {
            case TLS_REQUIRED -> "requires TLS (expected: its CA certificates as the region's authority)";
            case NO_TLS ->
                "does not use TLS (expected: the client port of a server with TLS, or a region without authority)";
            case HTTP1 -> "speaks HTTP, not gRPC" + CLIENT_PORT;
            case NO_ALPN, NOT_HTTP2 -> "does not speak gRPC" + CLIENT_PORT;
        };
    }
}

package io.surestate.server.federation;

import io.grpc.Status;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the mistake in a peer's registration behind a failed connection. gRPC and Netty tell most apart only by text. */
final class TransportFailures {
    private static final String CLIENT_PORT =
            " (expected: addresses with its client port, 7300 unless configured otherwise)";
    private static final String HTTP1_IN_HEX = "bytes: 485454502f";
    private static final String TLS_ALERT_IN_HEX = "bytes: 1503";

    private TransportFailures() {}

    static String describe(Status status) {
        String text = status.getDescription()
                + Stream.iterate(status.getCause(), Objects::nonNull, Throwable::getCause)
                        .map(Throwable::toString)
                        .collect(Collectors.joining());
        if (text.contains(HTTP1_IN_HEX)) {
            return "speaks HTTP, not gRPC" + CLIENT_PORT;
        }
        if (text.contains(TLS_ALERT_IN_HEX)) {
            return "requires TLS (expected: its CA certificates as the region's authority)";
        }
        if (text.contains("not SETTINGS") || text.contains("Failed ALPN negotiation")) {
            return "does not speak gRPC" + CLIENT_PORT;
        }
        if (text.contains("not an SSL/TLS record")) {
            return "does not use TLS (expected: the client port of a server with TLS, or a region without authority)";
        }
        return String.valueOf(
                status.getCause() == null
                        ? status.getDescription()
                        : status.getCause().getMessage());
    }
}

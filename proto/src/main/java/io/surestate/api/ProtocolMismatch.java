package io.surestate.api;

import io.grpc.Status;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How a peer's port differs from what a gRPC channel expects. gRPC and Netty tell these apart only by text. */
public enum ProtocolMismatch {
    /** The channel is plaintext, and the peer answered with a TLS alert. */
    TLS_REQUIRED("bytes: 1503"),
    /** The channel uses TLS, and the peer does not. */
    NO_TLS("not an SSL/TLS record"),
    /** The peer uses TLS, but does not offer HTTP/2. */
    NO_ALPN("Failed ALPN negotiation"),
    /** The peer answered with HTTP/1. */
    HTTP1("bytes: 485454502f"),
    /** The peer answered with something else that is not HTTP/2. */
    NOT_HTTP2("not SETTINGS");

    private final String evidence;

    ProtocolMismatch(String evidence) {
        this.evidence = evidence;
    }

    /** Empty if the call failed for another reason. */
    public static Optional<ProtocolMismatch> of(Status status) {
        String text = status.getDescription()
                + Stream.iterate(status.getCause(), Objects::nonNull, Throwable::getCause)
                        .map(Throwable::toString)
                        .collect(Collectors.joining());
        return Stream.of(values())
                .filter(mismatch -> text.contains(mismatch.evidence))
                .findFirst();
    }
}

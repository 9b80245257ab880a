package io.surestate.client;

import io.grpc.Status;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.surestate.api.ProtocolMismatch;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/**
 * Turns a gRPC status without error details into a message for users: the call, what happened, and what was expected.
 * gRPC's own text stays in the exception's cause.
 */
final class BareStatus {
    private static final String CLIENT_PORT = "the port for clients, 7300 unless configured otherwise";
    /** gRPC's message for a frame over the receiver's size limit. */
    private static final String TOO_LARGE = "exceeds maximum size";

    /** gRPC's message, with code UNKNOWN, for a call in flight when the connection closed. */
    private static final String CLOSED = "channel closed";

    /** The start of gRPC's message for a connection that it gave up. */
    private static final String NO_PING_ANSWER = "Keepalive failed";

    private final Status status;
    private final Endpoint server;

    private BareStatus(Status status, Endpoint server) {
        this.status = status;
        this.server = server;
    }

    static ErrorDetail explain(Status status, Endpoint server) {
        return new BareStatus(status, server).detail();
    }

    private ErrorDetail detail() {
        String text = causes().map(Throwable::getMessage)
                .filter(Objects::nonNull)
                .reduce(description(), (a, b) -> a + "\n" + b);
        Optional<ErrorDetail> connection = connectionProblem();
        if (connection.isPresent()) {
            return connection.get();
        }
        if (text.contains(TOO_LARGE)) {
            return failure(
                    ErrorCode.ERROR_CODE_TOO_LARGE,
                    "or this program got too large a message",
                    "at most " + ApiLimits.MESSAGE_BYTES_MAX + " bytes");
        }
        if ((status.getCode() == Status.Code.UNKNOWN && description().equals(CLOSED))
                || causes().anyMatch(SSLException.class::isInstance)) {
            return unavailable();
        }
        return switch (status.getCode()) {
            case UNAVAILABLE -> unavailable();
            case DEADLINE_EXCEEDED ->
                failure(
                        ErrorCode.ERROR_CODE_DEADLINE_EXCEEDED,
                        "did not answer in time",
                        "a server that has a quorum; or more time");
            case CANCELLED ->
                causes().anyMatch(InterruptedException.class::isInstance)
                        ? failure(
                                ErrorCode.ERROR_CODE_UNAVAILABLE,
                                "was asked by a thread that was interrupted",
                                "one that waits")
                        : failure(
                                ErrorCode.ERROR_CODE_UNAVAILABLE,
                                "closed the call before it answered",
                                "a server that goes on running");
            case UNIMPLEMENTED ->
                failure(
                        ErrorCode.ERROR_CODE_UNSUPPORTED,
                        "does not know this request",
                        CLIENT_PORT + ", of a server that is as new as this program");
            default -> failure(code(), "answered " + status.getCode() + firstLine(), "a reason; its log may have it");
        };
    }

    private Optional<ErrorDetail> connectionProblem() {
        if (status.getCause() instanceof BearerToken.Unavailable noToken) {
            return Optional.of(
                    ErrorDetails.local(ErrorCode.ERROR_CODE_UNAUTHENTICATED, String.valueOf(noToken.getMessage())));
        }
        Optional<ProtocolMismatch> mismatch = ProtocolMismatch.of(status);
        if (mismatch.isPresent()) {
            return mismatch.map(this::wrongPort);
        }
        // Netty's subclasses stand for timeouts and closed connections.
        return causes().filter(cause -> cause.getClass() == SSLHandshakeException.class)
                .findFirst()
                .map(cause -> handshakeFailed("failed the TLS handshake: " + cause.getMessage()));
    }

    private ErrorDetail wrongPort(ProtocolMismatch mismatch) {
        return switch (mismatch) {
            case TLS_REQUIRED ->
                handshakeFailed("requires TLS (expected: the cluster's CA certificate, as in ssctl --ca or tls.ca)");
            case NO_TLS ->
                handshakeFailed(
                        "does not use TLS (expected: a server with a tls section; or no CA certificate here, as in ssctl --plaintext)");
            case NO_ALPN -> failure(ErrorCode.ERROR_CODE_UNSUPPORTED, "speaks TLS, but not gRPC", CLIENT_PORT);
            case HTTP1 ->
                failure(
                        ErrorCode.ERROR_CODE_UNSUPPORTED,
                        "speaks HTTP, not gRPC",
                        CLIENT_PORT + "; 7302 is for metrics");
            case NOT_HTTP2 -> failure(ErrorCode.ERROR_CODE_UNSUPPORTED, "does not speak gRPC", CLIENT_PORT);
        };
    }

    /** Retryable, because the fault may lie with this server's certificate or clock alone. */
    private ErrorDetail handshakeFailed(String what) {
        return ErrorDetails.local(ErrorCode.ERROR_CODE_UNAUTHENTICATED, "server " + server + " " + what).toBuilder()
                .setRetryable(true)
                .build();
    }

    private ErrorDetail unavailable() {
        if (causes().anyMatch(UnknownHostException.class::isInstance)) {
            return failure(
                    ErrorCode.ERROR_CODE_UNAVAILABLE,
                    "has a host name that does not resolve",
                    "a host that this one can look up");
        }
        if (description().startsWith(NO_PING_ANSWER)
                || causes().anyMatch(SslHandshakeTimeoutException.class::isInstance)) {
            return failure(
                    ErrorCode.ERROR_CODE_UNAVAILABLE,
                    "did not answer in time",
                    "a running server, and a network that reaches it");
        }
        Optional<String> noConnection = causes().filter(ConnectException.class::isInstance)
                .reduce((outer, inner) -> inner)
                .map(Throwable::getMessage)
                // Newer JDKs name the system call.
                .map(why -> why.replace(" (connect failed)", ""));
        return noConnection
                .map(why -> failure(
                        ErrorCode.ERROR_CODE_UNAVAILABLE,
                        "cannot be reached: " + lowerCase(why),
                        "a running server, and " + CLIENT_PORT))
                .orElseGet(() -> failure(
                        ErrorCode.ERROR_CODE_UNAVAILABLE,
                        "closed the connection",
                        "a server that goes on running, and " + CLIENT_PORT));
    }

    private ErrorDetail failure(ErrorCode code, String what, String expected) {
        return ErrorDetails.local(code, "server " + server + " " + what + " (expected: " + expected + ")");
    }

    private Stream<Throwable> causes() {
        return Stream.iterate(status.getCause(), Objects::nonNull, Throwable::getCause);
    }

    private String description() {
        return Objects.requireNonNullElse(status.getDescription(), "");
    }

    private String firstLine() {
        String first = description().lines().findFirst().orElse("");
        return first.isEmpty() ? "" : ": " + first;
    }

    private static String lowerCase(String sentence) {
        return sentence.isEmpty() ? "" : Character.toLowerCase(sentence.charAt(0)) + sentence.substring(1);
    }

    private ErrorCode code() {
        return switch (status.getCode()) {
            case INVALID_ARGUMENT -> ErrorCode.ERROR_CODE_INVALID_ARGUMENT;
            case NOT_FOUND -> ErrorCode.ERROR_CODE_NOT_FOUND;
            case ALREADY_EXISTS -> ErrorCode.ERROR_CODE_ALREADY_EXISTS;
            case PERMISSION_DENIED -> ErrorCode.ERROR_CODE_PERMISSION_DENIED;
            case UNAUTHENTICATED -> ErrorCode.ERROR_CODE_UNAUTHENTICATED;
            case FAILED_PRECONDITION, ABORTED -> ErrorCode.ERROR_CODE_ILLEGAL_STATE;
            case OUT_OF_RANGE -> ErrorCode.ERROR_CODE_COMPACTED;
            case RESOURCE_EXHAUSTED -> ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED;
            default -> ErrorCode.ERROR_CODE_INTERNAL;
        };
    }
}

package io.surestate.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/**
 * A unary call with retries. Used by the calling thread only.
 *
 * <p>One attempt gets only a part of the time, so that a frozen server cannot use it up. An attempt whose request never
 * left this process cannot have taken effect; every other that ended without a response may have.
 */
final class UnaryCall<Q, R> {
    private static final long ATTEMPT_MILLIS_MIN = 3_000;
    private static final int ATTEMPT_PARTS = 3;

    private final ClusterClient client;
    private final MethodDescriptor<Q, R> method;
    private final Q request;
    private final RequestKind kind;
    private final Retries retries;
    private final long attemptMillisMax;
    /** Servers that did not respond to their last attempt. */
    private final Set<Endpoint> silent = new LinkedHashSet<>();

    private boolean mayHaveTakenEffect;
    /** The last error returned by a server. */
    private Optional<ErrorDetail> reported = Optional.empty();
    /** The last transport error other than a timeout. */
    private Optional<Unanswered> seen = Optional.empty();

    private record Unanswered(Endpoint server, ErrorDetail detail) {}

    UnaryCall(ClusterClient client, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        this.client = client;
        this.method = method;
        this.request = request;
        this.kind = RequestKind.of(request);
        this.retries = new Retries(client, timeout);
        this.attemptMillisMax = Math.max(ATTEMPT_MILLIS_MIN, timeout.toMillis() / ATTEMPT_PARTS);
    }

    R run() {
        Metadata headers = client.history().requestHeaders();
        while (true) {
            Endpoint endpoint = client.endpoints().current();
            AtomicBoolean sent = new AtomicBoolean();
            try {
                return attempt(endpoint, headers, sent);
            } catch (StatusRuntimeException e) {
                ErrorDetail detail = detail(e, endpoint, sent.get());
                heard(endpoint, ErrorDetails.attached(e), detail);
                boolean undecided = kind.mutation() && undecided(e, detail, sent.get());
                mayHaveTakenEffect |= undecided;
                boolean repeat = detail.getRetryable() && (kind.repeatable() || !undecided);
                if (!repeat || !retries.again(endpoint, detail)) {
                    throw failure(detail, endpoint, e);
                }
            }
        }
    }

    private R attempt(Endpoint endpoint, Metadata headers, AtomicBoolean sent) {
        AtomicReference<Metadata> replyHeaders = new AtomicReference<>();
        Channel channel = ClientInterceptors.intercept(
                client.channel(endpoint),
                MetadataUtils.newAttachHeadersInterceptor(headers),
                MetadataUtils.newCaptureMetadataInterceptor(replyHeaders, new AtomicReference<>()));
        R reply = ClientCalls.blockingUnaryCall(channel, method, options(sent), request);
        Metadata received = Objects.requireNonNullElseGet(replyHeaders.get(), Metadata::new);
        client.history().learn(received);
        if (kind.mutation()) {
            client.routing().learn(received);
        }
        return reply;
    }

    private CallOptions options(AtomicBoolean sent) {
        long millis = Math.max(1, Math.min(retries.millisLeft(), attemptMillisMax));
        return CallOptions.DEFAULT
                .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                .withStreamTracerFactory(new SentTracer(sent));
    }

    /** A bare UNKNOWN or INTERNAL is no verdict on a mutation: a connection broke, here or at a proxy or follower. */
    private ErrorDetail detail(Throwable failure, Endpoint server, boolean sent) {
        ErrorDetail detail = ErrorDetails.of(failure, server);
        return kind.mutation()
                        && sent
                        && detail.getCode() == ErrorCode.ERROR_CODE_INTERNAL
                        && ErrorDetails.attached(failure).isEmpty()
                ? ErrorDetails.local(ErrorCode.ERROR_CODE_UNAVAILABLE, detail.getMessage())
                : detail;
    }

    private static boolean undecided(Throwable failure, ErrorDetail detail, boolean sent) {
        if (ErrorDetails.attached(failure).isPresent()) {
            return detail.getOutcomeUnknown();
        }
        return sent
                && switch (detail.getCode()) {
                    case ERROR_CODE_DEADLINE_EXCEEDED, ERROR_CODE_UNAVAILABLE -> true;
                    default -> false;
                };
    }

    private void heard(Endpoint endpoint, Optional<ErrorDetail> word, ErrorDetail detail) {
        if (word.isPresent()) {
            reported = word;
            silent.remove(endpoint);
        } else {
            silent.add(endpoint);
            seen = isLate(detail) ? seen : Optional.of(new Unanswered(endpoint, detail));
        }
    }

    private static boolean isLate(ErrorDetail detail) {
        return detail.getCode() == ErrorCode.ERROR_CODE_DEADLINE_EXCEEDED;
    }

    private SurestateException failure(ErrorDetail detail, Endpoint last, StatusRuntimeException cause) {
        boolean unknown = detail.getOutcomeUnknown() || (mayHaveTakenEffect && !settles(detail));
        // Prefer a server's error over a transport error, and either over a timeout.
        boolean bare = silent.contains(last);
        boolean earlier = bare && detail.getRetryable();
        Optional<ErrorDetail> answered = reported.filter(any -> earlier);
        Unanswered named = seen.filter(any -> earlier && isLate(detail)).orElse(new Unanswered(last, detail));
        ErrorDetail reason = answered.orElse(named.detail());
        String others = silent.stream()
                .filter(endpoint -> answered.isPresent() || !endpoint.equals(named.server()))
                .map(Endpoint::toString)
                .collect(Collectors.joining(", "));
        return new SurestateException(
                reason.toBuilder()
                        .setMessage(
                                reason.getMessage() + (bare && !others.isEmpty() ? "; no answer from " + others : ""))
                        .setOutcomeUnknown(unknown)
                        .build(),
                kind.requestId(),
                cause);
    }

    /** With one request id the servers give one answer, so a refusal of its content settles earlier doubt. */
    private boolean settles(ErrorDetail detail) {
        ErrorCode code = detail.getCode();
        return kind.repeatable()
                && !detail.getRetryable()
                && code != ErrorCode.ERROR_CODE_INTERNAL
                && code != ErrorCode.ERROR_CODE_UNAUTHENTICATED
                && code != ErrorCode.ERROR_CODE_PERMISSION_DENIED
                && code != ErrorCode.ERROR_CODE_HISTORY_CHANGED
                && code != ErrorCode.ERROR_CODE_REQUEST_EXPIRED;
    }

    /** Notices that the request left this process. */
    private static final class SentTracer extends ClientStreamTracer.Factory {
        private final AtomicBoolean sent;

        SentTracer(AtomicBoolean sent) {
            this.sent = sent;
        }

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void outboundMessageSent(int sequence, long wireBytes, long bytes) {
                    sent.set(true);
                }
            };
        }
    }
}

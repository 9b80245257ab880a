package io.surestate.client;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.surestate.api.limits.ClientLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Makes a unary call with retries. Only the calling thread uses it.
 *
 * <p>One attempt gets only a part of the time, so that a frozen server cannot use it up. An attempt whose request never
 * left this process cannot have taken effect; every other that ended without a response may have.
 *
 * <p>A request that can be repeated is hedged: while one server is overdue, others are asked too, and the first answer counts.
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
    /** Holds the servers that did not respond to their last attempt. */
    private final Set<Endpoint> silent = new LinkedHashSet<>();

    /** Holds the callbacks of the attempts, which the calling thread runs. */
    private final BlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();
    /** Holds the attempts in flight, the oldest first. */
    private final List<Attempt<Q, R>> running = new ArrayList<>();

    private final Metadata headers;
    private long hedgeNanos;
    private int failedHedges;
    private boolean mayHaveTakenEffect;
    /** Holds the last error that a server returned. */
    private Optional<ErrorDetail> reported = Optional.empty();
    /** Holds the last transport error other than a timeout. */
    private Optional<Unanswered> seen = Optional.empty();

    private record Unanswered(Endpoint server, ErrorDetail detail) {}

    UnaryCall(ClusterClient client, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        this.client = client;
        this.method = method;
        this.request = request;
        this.headers = client.history().requestHeaders();
        this.kind = RequestKind.of(request);
        this.retries = new Retries(client, timeout);
        this.attemptMillisMax = Math.max(ATTEMPT_MILLIS_MIN, timeout.toMillis() / ATTEMPT_PARTS);
    }

    R run() {
        try {
            start(client.endpoints().current());
            while (true) {
                Attempt<Q, R> attempt = awaitClose();
                boolean isHedge = !attempt.equals(running.get(0));
                running.remove(attempt);
                if (attempt.failure().isEmpty()) {
                    return answered(attempt, isHedge);
                }
                failed(attempt, attempt.failure().get(), isHedge);
            }
        } finally {
            running.forEach(Attempt::cancel);
        }
    }

    private void start(Endpoint endpoint) {
        long millis = Math.max(1, Math.min(retries.millisLeft(), attemptMillisMax));
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                .withExecutor(callbacks::add)
                .withOption(CommandCall.KIND, kind);
        Attempt<Q, R> attempt = new Attempt<>(endpoint, client.channel(endpoint), method, options);
        running.add(attempt);
        attempt.start(request, headers);
        hedgeIn(ClientLimits.HEDGE_AFTER_MILLIS);
    }

    private void hedgeIn(long millis) {
        hedgeNanos = client.clock().nanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** An interrupt cancels the attempts, which then close as those of any cancelled call do. */
    private Attempt<Q, R> awaitClose() {
        boolean interrupted = false;
        while (running.stream().noneMatch(Attempt::isClosed)) {
            try {
                Runnable callback = callbacks.poll(hedgeNanos - client.clock().nanos(), TimeUnit.NANOSECONDS);
                if (callback != null) {
                    callback.run();
                } else {
                    hedgeIn(ClientLimits.HEDGE_INTERVAL_MILLIS);
                    if (!interrupted && mayHedge()) {
                        client.hedging()
                                .next(running.stream().map(Attempt::endpoint).toList())
                                .ifPresent(this::start);
                    }
                }
            } catch (InterruptedException stopped) {
                interrupted = true;
                running.forEach(Attempt::cancel);
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return running.stream().filter(Attempt::isClosed).findFirst().orElseThrow();
    }

    private boolean mayHedge() {
        return kind.mayHedge(method)
                && retries.millisLeft() > 0
                && request instanceof Message message
                && message.getSerializedSize() <= ClientLimits.HEDGED_BYTES_MAX
                && running.stream().allMatch(attempt -> attempt.replyHeaders().isEmpty());
    }

    private R answered(Attempt<Q, R> attempt, boolean isHedge) {
        if (isHedge) {
            client.endpoints().hint(attempt.endpoint().toString());
        }
        Metadata received = attempt.replyHeaders().orElseGet(Metadata::new);
        client.history().learn(received);
        if (kind.mutation()) {
            client.routing().learn(received);
        }
        return attempt.reply();
    }

    /** Throws unless the call goes on. */
    private void failed(Attempt<Q, R> attempt, StatusRuntimeException cause, boolean isHedge) {
        Endpoint endpoint = attempt.endpoint();
        ErrorDetail detail = detail(cause, endpoint, attempt.wasSent());
        heard(endpoint, ErrorDetails.attached(cause), detail);
        boolean undecided = kind.mutation() && undecided(cause, detail, attempt.wasSent());
        mayHaveTakenEffect |= undecided;
        boolean repeat = detail.getRetryable() && (kind.repeatable() || !undecided);
        if (!running.isEmpty() && (repeat || (isHedge && !isVerdict(detail)))) {
            if (!isHedge) {
                client.endpoints().moveOn(endpoint, detail);
            }
            hedgeIn(repeat ? client.backoffMillis(++failedHedges, detail) : attemptMillisMax);
            return;
        }
        if (isHedge) {
            client.endpoints().hint(endpoint.toString());
        }
        if (!repeat || !retries.again(endpoint, detail)) {
            mayHaveTakenEffect |= kind.mutation() && running.stream().anyMatch(Attempt::wasSent);
            throw failure(detail, endpoint, cause);
        }
        start(client.endpoints().current());
    }

    /** Returns whether every server would answer so. A mutation that did not reach the log may have been refused because of its own first copy. */
    private boolean isVerdict(ErrorDetail detail) {
        return kind.mutation() ? detail.getRevision() > 0 : detail.getCode() == ErrorCode.ERROR_CODE_NOT_FOUND;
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
        boolean unknown = detail.getOutcomeUnknown()
                || (mayHaveTakenEffect && !(kind.repeatable() && ErrorDetails.settlesRequest(detail)));
        // A server's error is preferred to a transport error, and either to a timeout.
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
}

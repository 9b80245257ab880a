package io.surestate.server.subsystem.submithook;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.RequestHeader;
import io.surestate.daemon.Hook;
import io.surestate.server.error.Refused;
import io.surestate.server.metrics.Metric;
import io.surestate.server.subsystem.ServerContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the submit hook on threads of its own, so that one that hangs delays only submissions. Thread-safe. */
public final class SubmitHook {
    /** A submission that has waited longer for a thread is answered as an overload, which clients retry. */
    static final Duration WAIT_MAX = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(SubmitHook.class);
    private static final int THREADS = 8;
    private static final int WAITING_MAX = 512;

    private final SubmitHookConfig config;
    private final Executor threads;
    private final LongSupplier monotonicNanos;
    private final Consumer<String> results;

    SubmitHook(SubmitHookConfig config, Executor threads, LongSupplier monotonicNanos, Consumer<String> results) {
        this.config = config;
        this.threads = threads;
        this.monotonicNanos = monotonicNanos;
        this.results = results;
    }

    public static SubmitHook of(ServerContext server, SubmitHookConfig config) {
        return new SubmitHook(
                config,
                server.threads().workers("surestate-submit-hook", THREADS, WAITING_MAX),
                System::nanoTime,
                result -> server.meters()
                        .counter(Metric.SUBMIT_HOOK_CALLS, result)
                        .run());
    }

    /** Asks the hook about a job that is validated, but lacks the defaults of its classes and tenant. */
    public CompletableFuture<Review> review(Job job, Identity caller, RequestHeader header) {
        return review(job, "submit", header.getRequestId(), HookInput.of(job, caller, header.getValidateOnly()));
    }

    public SubmitHookConfig.Updates updates() {
        return config.updates();
    }

    /** Asks the hook about a job as an update would leave it. */
    public CompletableFuture<Review> reviewUpdate(
            Job changed, List<String> fields, Identity caller, RequestHeader header) {
        Map<String, Object> input = new TreeMap<>(HookInput.of(changed, caller, header.getValidateOnly()));
        input.put("changed", fields);
        return review(changed, "update", header.getRequestId() + "-" + changed.getUid(), input);
    }

    private CompletableFuture<Review> review(Job job, String event, String key, Map<String, Object> input) {
        long queued = monotonicNanos.getAsLong();
        Hook.Call call = new Hook.Call(event, key, Hook.NO_LOCK, input, Map.of());
        try {
            return CompletableFuture.supplyAsync(
                    () -> monotonicNanos.getAsLong() - queued > WAIT_MAX.toNanos() ? busy(job) : run(job, call),
                    threads);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.completedFuture(busy(job));
        }
    }

    private Review run(Job job, Hook.Call call) {
        Hook.Result result = new Hook(config.program(), config.timeLimit()).run(call);
        if (!result.passed()) {
            return failed(job, result.failure());
        }
        try {
            Review review = HookAnswer.review(result.answer(), job);
            results.accept(
                    review.refusal().isPresent() ? "refused" : review.job().equals(job) ? "allowed" : "amended");
            return review;
        } catch (IllegalArgumentException malformed) {
            return failed(job, String.valueOf(malformed.getMessage()));
        }
    }

    /** What the program printed is for the operator alone. */
    private Review failed(Job job, String failure) {
        results.accept("failed");
        LOG.warn("Submit hook failed: tenant={} job={} {}", job.getTenant(), job.getName(), failure);
        return config.acceptOnFailure()
                ? Review.allowed(job)
                : Review.refused(
                        job,
                        Refused.of(
                                ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                                "submit hook: failed (expected: an answer; the operator finds the cause in the leader's log)"));
    }

    /** Also with acceptOnFailure, or a flood of submissions would get past the hook. */
    private Review busy(Job job) {
        results.accept("busy");
        return Review.refused(job, Refused.exhausted("submit hook: busy (expected: fewer submissions at once)"));
    }
}

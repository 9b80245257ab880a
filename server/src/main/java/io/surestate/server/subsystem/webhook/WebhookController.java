package io.surestate.server.subsystem.webhook;

import io.surestate.api.v1.Job;
import io.surestate.server.controller.Controller;
import io.surestate.server.replication.apply.ApplyListeners;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.Change;
import java.net.URI;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Every server notes the recent events of jobs, and the leader delivers them. Nothing is written to the log, so a new
 * leader repeats the recent ones. Thread-safe.
 */
final class WebhookController implements Controller, ApplyListeners {
    static final long RECENT_MILLIS = 60_000;
    static final int ATTEMPTS_MAX = 8;

    private static final Logger LOG = LoggerFactory.getLogger(WebhookController.class);
    private static final int NOTED_MAX = 10_000;
    private static final int IN_FLIGHT_PER_ORIGIN_MAX = 8;
    private static final long SCAN_MILLIS = 100;
    private static final long FIRST_BACKOFF_MILLIS = 1_000;

    /** Posts a body; completes with the HTTP status. */
    interface Sender {
        CompletableFuture<Integer> post(URI url, String body);
    }

    private static final class Progress {
        final Delivery delivery;
        final URI url;
        final String origin;
        int attempts;
        long dueMillis;
        boolean done;

        Progress(Delivery delivery, URI url) {
            this.delivery = delivery;
            this.url = url;
            this.origin = WebhookConfig.origin(url);
        }
    }

    private final String cluster;
    private final WebhookConfig config;
    private final LongSupplier wallMillis;
    private final Sender sender;
    private final Consumer<String> results;
    private final Map<String, Progress> noted = new LinkedHashMap<>();
    private final Map<String, Integer> inFlight = new HashMap<>();
    private boolean leading;
    private long scannedMillis;

    /** @param results told "delivered", "failed" or "dropped" once for each call */
    WebhookController(
            String cluster, WebhookConfig config, LongSupplier wallMillis, Sender sender, Consumer<String> results) {
        this.cluster = cluster;
        this.config = config;
        this.wallMillis = wallMillis;
        this.sender = sender;
        this.results = results;
    }

    @Override
    public void applied(List<AppliedEntry> entries) {
        for (AppliedEntry entry : entries) {
            for (Change change : entry.changes()) {
                if (change instanceof Change.JobPut put && put.job().getSpec().getNotifyCount() > 0) {
                    note(put.job());
                } else if (change instanceof Change.JobFinished end
                        && end.job().getSpec().getNotifyCount() > 0) {
                    note(end.job());
                }
            }
        }
    }

    synchronized void note(Job job) {
        if (noted.size() >= NOTED_MAX) {
            expire();
        }
        for (Delivery delivery : Delivery.of(cluster, job)) {
            if (isRecent(delivery) && !noted.containsKey(delivery.key())) {
                config.allowed(delivery.url())
                        .filter(url -> noted.size() < NOTED_MAX)
                        .ifPresentOrElse(
                                url -> noted.put(delivery.key(), new Progress(delivery, url)),
                                () -> results.accept("dropped"));
            }
        }
    }

    private boolean isRecent(Delivery delivery) {
        return wallMillis.getAsLong() - delivery.timeMillis() < RECENT_MILLIS;
    }

    private void expire() {
        noted.values().removeIf(call -> (call.done || !leading) && !isRecent(call.delivery));
    }

    @Override
    public void restored(StateView view) {
        // What was noted has happened all the same.
    }

    @Override
    public synchronized void begin(long term) {
        expire();
        leading = true;
    }

    @Override
    public synchronized void end() {
        leading = false;
    }

    @Override
    public synchronized void poll() {
        long now = wallMillis.getAsLong();
        if (Math.abs(now - scannedMillis) < SCAN_MILLIS) {
            return;
        }
        scannedMillis = now;
        expire();
        Set<String> sequences = new HashSet<>();
        for (Progress call : List.copyOf(noted.values())) {
            if (!call.done
                    && sequences.add(call.delivery.sequence())
                    && call.dueMillis <= now
                    && inFlight.getOrDefault(call.origin, 0) < IN_FLIGHT_PER_ORIGIN_MAX) {
                call.dueMillis = Long.MAX_VALUE;
                inFlight.merge(call.origin, 1, Integer::sum);
                sender.post(call.url, call.delivery.body())
                        .whenComplete((status, failure) -> answered(
                                call,
                                status == null ? 0 : status,
                                failure == null ? "HTTP " + status : failure.toString()));
            }
        }
    }

    /** @param status 0 = no answer */
    private synchronized void answered(Progress call, int status, String description) {
        inFlight.merge(call.origin, -1, Integer::sum);
        boolean retryable = status == 0 || status == 408 || status == 429 || status >= 500;
        call.dueMillis = wallMillis.getAsLong() + (FIRST_BACKOFF_MILLIS << call.attempts++);
        call.done = !retryable || call.attempts == ATTEMPTS_MAX;
        if (status / 100 == 2) {
            results.accept("delivered");
        } else if (call.done) {
            results.accept("failed");
            LOG.warn("Webhook failed: job={} origin={} {}", call.delivery.jobUid(), call.origin, description);
        }
    }
}

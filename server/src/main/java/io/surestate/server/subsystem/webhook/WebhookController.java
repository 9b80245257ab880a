package io.surestate.server.subsystem.webhook;

import io.surestate.api.v1.WebhookDelivery;
import io.surestate.server.controller.Controller;
import io.surestate.server.share.SharedCounter;
import io.surestate.server.share.SharedLimit;
import java.net.URI;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the webhooks and sends the mails of the deliveries in the {@link Outbox}, at least once each. Thread-safe.
 */
final class WebhookController implements Controller {
    static final int ATTEMPTS_MAX = 8;
    /** A leader gives up a call that it has had for this long, whatever its receiver has asked for. */
    static final long AGE_MILLIS_MAX = 3_600_000;

    static final int NOTED_MAX = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(WebhookController.class);
    private static final int IN_FLIGHT_PER_ORIGIN_MAX = 8;
    private static final long SCAN_MILLIS = 100;
    private static final long FIRST_BACKOFF_MILLIS = 1_000;
    private static final double JITTER = 0.2;

    /** Posts a body; completes with the answer. */
    interface Sender {
        CompletableFuture<Answer> post(URI url, String body);
    }

    private static final class Progress {
        final WebhookDelivery delivery;
        final URI url;
        final String origin;
        final long notedMillis;
        int attempts;
        long dueMillis;
        boolean sending;
        boolean done;

        Progress(WebhookDelivery delivery, URI url, long notedMillis) {
            this.notedMillis = notedMillis;
            this.delivery = delivery;
            this.url = url;
            this.origin = Destinations.origin(url);
        }

        /** Equal for calls that must be made in order. */
        String sequence() {
            return delivery.getJobUid() + " " + delivery.getUrl();
        }
    }

    private final String cluster;
    private final Destinations destinations;
    private final LongSupplier wallMillis;
    private final Outbox outbox;
    private final Sender sender;
    private final Consumer<String> results;
    private final Map<String, Progress> noted = new LinkedHashMap<>();
    private final SharedCounter notedByOwner = new SharedCounter(SharedLimit.above(NOTED_MAX));
    private final Map<String, Integer> inFlight = new HashMap<>();
    /** When each rate-limited URL takes its next call. It gets one at a time, until it has no more waiting. */
    private final Map<URI, Long> pausedUntil = new HashMap<>();

    private final RandomGenerator random;
    private boolean leading;
    private long scannedMillis;

    /** @param results gets "delivered", "failed" or "dropped" once for each call */
    WebhookController(
            String cluster,
            Destinations destinations,
            LongSupplier wallMillis,
            Outbox outbox,
            Sender sender,
            Consumer<String> results,
            RandomGenerator random) {
        this.random = random;
        this.cluster = cluster;
        this.destinations = destinations;
        this.wallMillis = wallMillis;
        this.outbox = outbox;
        this.sender = sender;
        this.results = results;
    }

    /** Makes a call that is not stored, and so ends with this leader's term. */
    synchronized void sendOnce(WebhookDelivery delivery) {
        add(delivery);
    }

    /** Returns false if the delivery is dropped. */
    private boolean add(WebhookDelivery delivery) {
        Optional<URI> url =
                destinations.allowed(delivery.getUrl()).filter(any -> notedByOwner.admits(delivery.getOwner(), 1));
        if (url.isEmpty()) {
            results.accept("dropped");
        } else if (noted.put(delivery.getName(), new Progress(delivery, url.get(), wallMillis.getAsLong())) == null) {
            notedByOwner.acquire(delivery.getOwner(), 1);
        }
        return url.isPresent();
    }

    private void expire() {
        List<WebhookDelivery> over = noted.values().stream()
                .filter(call -> call.done || !leading)
                .map(call -> call.delivery)
                .toList();
        for (WebhookDelivery delivery : over) {
            noted.remove(delivery.getName());
            notedByOwner.release(delivery.getOwner(), 1);
        }
    }

    @Override
    public synchronized void begin(long term) {
        expire();
        leading = true;
    }

    @Override
    public synchronized void end() {
        leading = false;
        outbox.endTerm();
    }

    @Override
    public synchronized void poll() {
        long now = wallMillis.getAsLong();
        if (Math.abs(now - scannedMillis) < SCAN_MILLIS) {
            return;
        }
        scannedMillis = now;
        expire();
        for (WebhookDelivery delivery : outbox.takeNew()) {
            if (!add(delivery)) {
                outbox.finish(delivery.getName());
            }
        }
        outbox.deleteFinished(now);
        Set<String> sequences = new HashSet<>();
        Set<URI> busy = new HashSet<>();
        List<Progress> open =
                inTurns(noted.values().stream().filter(call -> !call.done).toList());
        open.stream().filter(call -> call.sending).forEach(call -> busy.add(call.url));
        pausedUntil.keySet().retainAll(open.stream().map(call -> call.url).collect(Collectors.toSet()));
        for (Progress call : open) {
            if (!call.sending && now - call.notedMillis >= AGE_MILLIS_MAX) {
                fail(call, "not delivered within an hour");
            } else if (sequences.add(call.sequence()) && isDue(call, now, busy)) {
                busy.add(call.url);
                send(call);
            }
        }
    }

    /** Takes the owners in turns, so that the backlog of one does not delay the others at a receiver that they share. */
    private static List<Progress> inTurns(List<Progress> calls) {
        Map<String, Integer> counts = new HashMap<>();
        Map<Progress, Integer> turns = new HashMap<>();
        calls.forEach(call -> turns.put(call, counts.merge(call.delivery.getOwner(), 1, Integer::sum)));
        return calls.stream().sorted(Comparator.comparing(turns::get)).toList();
    }

    private boolean isDue(Progress call, long now, Set<URI> busy) {
        Long pause = pausedUntil.get(call.url);
        return !call.sending
                && call.dueMillis <= now
                && (pause == null || (pause <= now && !busy.contains(call.url)))
                && inFlight.getOrDefault(call.origin, 0) < IN_FLIGHT_PER_ORIGIN_MAX;
    }

    private void send(Progress call) {
        call.sending = true;
        inFlight.merge(call.origin, 1, Integer::sum);
        sender.post(call.url, destinations.body(cluster, call.url, call.delivery))
                .whenComplete((answer, failure) -> answered(
                        call,
                        answer == null ? Answer.NONE : answer,
                        answer == null ? Answer.describe(failure) : answer.describe()));
    }

    private synchronized void answered(Progress call, Answer answer, String description) {
        inFlight.merge(call.origin, -1, Integer::sum);
        call.sending = false;
        long now = wallMillis.getAsLong();
        long backoff = FIRST_BACKOFF_MILLIS << call.attempts++;
        long wait = Math.max(FIRST_BACKOFF_MILLIS, answer.retryAfterMillis(now).orElse(backoff));
        call.dueMillis = now + wait + (long) (wait * JITTER * random.nextDouble());
        if (answer.asksForPause()) {
            pausedUntil.merge(call.url, call.dueMillis, Math::max);
        }
        if (answer.isDelivered()) {
            finish(call, "delivered");
        } else if (!answer.isRetryable() || call.attempts == ATTEMPTS_MAX) {
            fail(call, description);
        }
    }

    private void finish(Progress call, String result) {
        call.done = true;
        outbox.finish(call.delivery.getName());
        results.accept(result);
    }

    private void fail(Progress call, String description) {
        finish(call, "failed");
        LOG.warn("Webhook failed: job={} origin={} {}", call.delivery.getJobUid(), call.origin, description);
    }
}

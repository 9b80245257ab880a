package io.surestate.server.subsystem.webhook;

import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.WebhookDelivery;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The deliveries in the replicated state. It hands each to the leader once in a term, and deletes the finished ones
 * with at most one command a second. Not thread-safe.
 */
final class Outbox {
    static final long DELETE_INTERVAL_MILLIS = 1_000;

    private final Supplier<SortedMap<String, WebhookDelivery>> stored;
    private final Function<List<String>, Future<?>> delete;
    private final Set<String> taken = new HashSet<>();
    private final Set<String> finished = new LinkedHashSet<>();
    private Future<?> deletion = CompletableFuture.completedFuture(null);
    private long deletedMillis;

    /** @param delete proposes the deletion of these names; done once that has succeeded or failed */
    Outbox(Supplier<SortedMap<String, WebhookDelivery>> stored, Function<List<String>, Future<?>> delete) {
        this.stored = stored;
        this.delete = delete;
    }

    /** The deliveries that were not returned before, by name. */
    List<WebhookDelivery> takeNew() {
        SortedMap<String, WebhookDelivery> all = stored.get();
        taken.retainAll(all.keySet());
        finished.retainAll(all.keySet());
        List<WebhookDelivery> added = all.values().stream()
                .filter(delivery -> !taken.contains(delivery.getName()) && !finished.contains(delivery.getName()))
                .toList();
        added.forEach(delivery -> taken.add(delivery.getName()));
        return added;
    }

    /** Marks a delivery that was made or given up. */
    void finish(String name) {
        finished.add(name);
    }

    /** A name stays marked until it has left the state, so a deletion that fails is repeated. */
    void deleteFinished(long nowMillis) {
        if (!finished.isEmpty() && deletion.isDone() && Math.abs(nowMillis - deletedMillis) >= DELETE_INTERVAL_MILLIS) {
            deletedMillis = nowMillis;
            deletion = delete.apply(
                    finished.stream().limit(ApiLimits.RESOURCES_PER_REQUEST_MAX).toList());
        }
    }

    /** The term is over, so its deletion gets no answer, and another leader may finish what was taken. */
    void endTerm() {
        taken.clear();
        deletion = CompletableFuture.completedFuture(null);
    }
}

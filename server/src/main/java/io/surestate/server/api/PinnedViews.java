package io.surestate.server.api;

import io.surestate.api.limits.ApiLimits;
import io.surestate.statemachine.StateView;
import java.lang.ref.SoftReference;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps the views of unfinished lists: each for {@link ApiLimits#PINNED_VIEW_MILLIS_MAX} after its last page, or until memory runs
 * short, since an old view may hold many jobs that have ended. Thread-safe.
 */
final class PinnedViews {
    private final LongSupplier monotonicNanos;

    /** The one that was used longest ago comes first. */
    private final Map<Key, Pin> pins = new LinkedHashMap<>();

    private record Key(String principal, long revision) {}

    private record Pin(SoftReference<StateView> view, long usedNanos) {}

    PinnedViews(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
    }

    synchronized void pin(String principal, StateView view) {
        forgetOld();
        Key key = new Key(principal, view.revision());
        pins.remove(key);
        pins.put(key, new Pin(new SoftReference<>(view), monotonicNanos.getAsLong()));
        if (pins.size() > ApiLimits.PINNED_VIEWS_MAX) {
            pins.remove(oldestOfLargestHolder());
        }
    }

    /** Returns the view of a revision, whoever has pinned it. */
    synchronized Optional<StateView> find(long revision) {
        forgetOld();
        return pins.entrySet().stream()
                .filter(pin -> pin.getKey().revision() == revision)
                .flatMap(pin -> Optional.ofNullable(pin.getValue().view().get()).stream())
                .findFirst();
    }

    private Key oldestOfLargestHolder() {
        Map<String, Integer> counts = new HashMap<>();
        pins.keySet().forEach(key -> counts.merge(key.principal(), 1, Integer::sum));
        int most = Collections.max(counts.values());
        return pins.keySet().stream()
                .filter(key -> counts.getOrDefault(key.principal(), 0) == most)
                .findFirst()
                .orElseThrow();
    }

    private void forgetOld() {
        long now = monotonicNanos.getAsLong();
        long lifetime = TimeUnit.MILLISECONDS.toNanos(ApiLimits.PINNED_VIEW_MILLIS_MAX);
        pins.values().removeIf(pin -> now - pin.usedNanos() > lifetime);
    }
}

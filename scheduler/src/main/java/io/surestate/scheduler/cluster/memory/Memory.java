package io.surestate.scheduler.cluster.memory;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Holds the results that the queue reuses in later passes. Each follows from the state, lies under a {@link Key} that names its {@link
 * Dependency}, and is dropped at the first {@link Change} of that. So a queue whose memory is {@link #off} makes the same plans, only
 * slower. Decisions, such as which nodes drain for a job, and the budgets of searches are not kept here. Not thread-safe.
 */
public class Memory {
    private final boolean on;
    private final Map<Key<?, ?>, Map<Object, Object>> tables = new LinkedHashMap<>();

    /** Holds the timestamp of each change that time alone will bring. */
    private final Map<Change, Long> expected = new EnumMap<>(Change.class);

    public Memory() {
        this(true);
    }

    private Memory(boolean on) {
        this.on = on;
    }

    /** Returns a memory that keeps nothing from one plan to the next. */
    public static Memory off() {
        return new Memory(false);
    }

    public boolean isOn() {
        return on;
    }

    /** Notes that the work on a plan, or on the reasons of a new moment, begins. */
    public void begin() {
        if (!on) {
            tables.clear();
        }
    }

    /** Returns the result for the whole cluster, which it computes unless it is known. */
    public <V> V get(Key<Void, V> key, Supplier<V> compute) {
        return known(key, key).orElseGet(() -> store(key, key, compute.get()));
    }

    /** Returns the result for a subject, which it computes unless it is known. */
    public <K, V> V get(Key<K, V> key, K subject, Supplier<V> compute) {
        return known(key, subject).orElseGet(() -> store(key, subject, compute.get()));
    }

    public <V> Optional<V> find(Key<Void, V> key) {
        return known(key, key);
    }

    public <K, V> Optional<V> find(Key<K, V> key, K subject) {
        return known(key, subject);
    }

    public <V> void put(Key<Void, V> key, V value) {
        store(key, key, value);
    }

    public <K, V> void put(Key<K, V> key, K subject, V value) {
        store(key, subject, value);
    }

    @SuppressWarnings("unchecked") // Only values of the key's type are stored under it.
    private <V> Optional<V> known(Key<?, V> key, Object subject) {
        Map<Object, Object> table = tables.get(key);
        return Optional.ofNullable(table == null ? null : (V) table.get(subject));
    }

    private <V> V store(Key<?, V> key, Object subject, V value) {
        Map<Object, Object> table = tables.computeIfAbsent(key, first -> new LinkedHashMap<>());
        if (table.size() >= key.entriesMax) {
            table.clear();
        }
        table.put(subject, value);
        return value;
    }

    /** Drops the results about a subject that no longer exists. */
    public void forget(Object subject) {
        tables.values().forEach(table -> table.remove(subject));
    }

    /** Drops the results that depend on this change. */
    public void changed(Change change) {
        tables.keySet().removeIf(key -> voids(change, key));
    }

    protected boolean voids(Change change, Key<?, ?> key) {
        return change.part().compareTo(key.dependency()) <= 0;
    }

    /** Says at which timestamp this change comes next, or with {@link Long#MAX_VALUE} that it does not. */
    public void expect(Change change, long timestamp) {
        expected.put(change, timestamp);
    }

    /** Says that this change comes at this timestamp at the latest, unless that has come already. */
    public void expectBy(Change change, long timestamp, long now) {
        if (timestamp > now) {
            expected.merge(change, timestamp, Math::min);
        }
    }

    /** Returns when the change is expected, or {@link Long#MAX_VALUE}. */
    public long expectedAt(Change change) {
        return expected.getOrDefault(change, Long.MAX_VALUE);
    }

    /** Applies the changes that were expected by this timestamp. */
    public void advance(long timestamp) {
        expected.forEach((change, at) -> {
            if (at <= timestamp) {
                changed(change);
            }
        });
        expected.values().removeIf(at -> at <= timestamp);
    }
}

package io.surestate.scheduler.capacity;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.CountableUse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Availability of cluster-wide consumable resources, such as licences. Immutable.
 *
 * @param uses by name
 */
public record ClusterConsumables(Map<String, CountableUse> uses) {
    /** No cluster-wide resources. */
    public static final ClusterConsumables NONE = new ClusterConsumables(new TreeMap<>());

    public ClusterConsumables {
        uses = Collections.unmodifiableMap(new TreeMap<>(uses));
    }

    public static ClusterConsumables of(List<CountableUse> uses) {
        if (uses.isEmpty()) {
            return NONE;
        }
        TreeMap<String, CountableUse> byName = new TreeMap<>();
        uses.forEach(use -> byName.put(use.getName(), use));
        return new ClusterConsumables(byName);
    }

    /** Whether the resource is cluster-wide. */
    public boolean has(String name) {
        return uses.containsKey(name);
    }

    /** The same without anything free under these names. */
    public ClusterConsumables without(Set<String> names) {
        ClusterConsumables left = this;
        for (String name : names) {
            left = left.less(name, Long.MAX_VALUE);
        }
        return left;
    }

    /** What is left when so many tasks of a shape have theirs. */
    public ClusterConsumables less(Shape shape, long tasks) {
        ClusterConsumables left = this;
        for (Countable requested : shape.others().ofCluster()) {
            left = left.less(requested.getName(), times(requested.getAmount(), tasks));
        }
        return left;
    }

    private ClusterConsumables less(String name, long amount) {
        if (!has(name)) {
            return this;
        }
        TreeMap<String, CountableUse> changed = new TreeMap<>(uses);
        changed.computeIfPresent(
                name,
                (same, use) -> use.toBuilder()
                        .setFree(Math.max(0, use.getFree() - amount))
                        .build());
        return new ClusterConsumables(changed);
    }

    /** How many tasks of the shape can have theirs, at most. */
    public long times(Shape shape) {
        return shape.others().ofCluster().stream()
                .mapToLong(requested -> free(requested.getName()) / requested.getAmount())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    public long free(String name) {
        return has(name)
                ? uses.getOrDefault(name, CountableUse.getDefaultInstance()).getFree()
                : 0;
    }

    public long total(String name) {
        return has(name)
                ? uses.getOrDefault(name, CountableUse.getDefaultInstance()).getTotal()
                : 0;
    }

    /** The total for this many tasks, saturating above the largest possible amount. */
    public static long times(long amount, long tasks) {
        long tooMuch = LedgerLimits.CONSUMABLE_AMOUNT_MAX + 1;
        return tasks > 0 && amount > tooMuch / tasks ? tooMuch : amount * tasks;
    }
}

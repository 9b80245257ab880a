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
    /** This instance has no resources. */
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

    /** Returns whether the resource is cluster-wide. */
    public boolean has(String name) {
        return uses.containsKey(name);
    }

    /** Returns a copy in which nothing of these resources is free. */
    public ClusterConsumables without(Set<String> names) {
        ClusterConsumables left = this;
        for (String name : names) {
            left = left.less(name, Long.MAX_VALUE);
        }
        return left;
    }

    /** Returns what is left once this many tasks of the shape have taken their amounts. */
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

    /** Returns for how many tasks of the shape the free amounts suffice. */
    public long times(Shape shape) {
        return shape.others().ofCluster().stream()
                .mapToLong(requested -> free(requested.getName()) / requested.getAmount())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    public long free(String name) {
        return uses.getOrDefault(name, CountableUse.getDefaultInstance()).getFree();
    }

    public long total(String name) {
        return uses.getOrDefault(name, CountableUse.getDefaultInstance()).getTotal();
    }

    /** Returns the total for this many tasks, saturating above the largest possible amount. */
    public static long times(long amount, long tasks) {
        long tooMuch = LedgerLimits.CONSUMABLE_AMOUNT_MAX + 1;
        return tasks > 0 && amount > tooMuch / tasks ? tooMuch : amount * tasks;
    }
}

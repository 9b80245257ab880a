package io.surestate.statemachine.state;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Countable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/** Recounts the usage of cluster-wide resources from the allocations and compares it with the state. Single use. */
final class ConsumableAudit {
    private final TreeMap<String, Long> occupied = new TreeMap<>();
    private final TreeMap<String, Long> releasing = new TreeMap<>();
    private final TreeMap<String, Long> nominated = new TreeMap<>();

    /** @param allocations at least all that use cluster-wide resources */
    ConsumableAudit(Collection<Allocation> allocations) {
        for (Allocation allocation : allocations) {
            for (Countable taken : allocation.getClaim().getClusterCountablesList()) {
                add(allocation, taken);
            }
        }
    }

    private void add(Allocation allocation, Countable taken) {
        switch (allocation.getState()) {
            case ALLOCATION_STATE_NOMINATED -> nominated.merge(taken.getName(), taken.getAmount(), Long::sum);
            case ALLOCATION_STATE_RELEASING -> {
                occupied.merge(taken.getName(), taken.getAmount(), Long::sum);
                releasing.merge(taken.getName(), taken.getAmount(), Long::sum);
            }
            default -> occupied.merge(taken.getName(), taken.getAmount(), Long::sum);
        }
    }

    /** The mismatches found. */
    List<String> problems(ClusterState state) {
        List<String> problems = new ArrayList<>();
        ConsumableTable reported = state.consumables();
        if (!reported.held().byName().equals(occupied)) {
            problems.add("held of the cluster: " + occupied + ", recorded "
                    + reported.held().byName());
        }
        for (Countable counted : state.meta().getCountablesList()) {
            String name = counted.getName();
            long taken = occupied.getOrDefault(name, 0L)
                    + Math.max(0, nominated.getOrDefault(name, 0L) - releasing.getOrDefault(name, 0L));
            long free = Math.max(0, counted.getAmount() - taken);
            if (reported.free().consumable(name) != free) {
                problems.add(name + " of the cluster: " + counted.getAmount() + " in all, " + taken
                        + " taken or nominated, free " + reported.free().consumable(name));
            }
        }
        return problems;
    }
}

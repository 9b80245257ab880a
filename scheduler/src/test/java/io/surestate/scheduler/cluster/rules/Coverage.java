package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Tenant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Says how deep in the tree of tenants a guarantee covers each part of each gang. Level 0 is borrowed from everybody, and level 1 is
 * covered by a top-level tenant.
 */
final class Coverage {
    /** A gang has fewer allocations than this. Its whole minimum size has the place of the oldest. */
    private static final int PLACES = 100;

    private final Policy policy;
    private final List<Ranked> ranked = new ArrayList<>();
    private final Map<String, Ranked> byId = new HashMap<>();

    /** An allocation with the place that its role in the job gives it. */
    private record Ranked(Gang gang, Amounts amounts, long place) {}

    Coverage(Policy policy, List<Gang> gangs) {
        this.policy = policy;
        for (Gang gang : gangs) {
            List<Held> order = new ArrayList<>(minimum(gang));
            gang.spec().getGroupsList().forEach(group -> further(gang, group).forEach(order::addAll));
            gang.spec().getGroupsList().forEach(group -> order.addAll(gang.spares(group)));
            long[] places = order.stream().mapToLong(Held::place).sorted().toArray();
            for (int i = 0; i < places.length; i++) {
                Ranked one = new Ranked(
                        gang, order.get(i).amounts(), places[i < minimum(gang).size() ? 0 : i] * PLACES + i);
                ranked.add(one);
                byId.put(order.get(i).id(), one);
            }
        }
    }

    /** Returns the tasks that make up the gang's minimum size. */
    static List<Held> minimum(Gang gang) {
        List<Held> tasks = new ArrayList<>(gang.tasks());
        gang.spec().getGroupsList().forEach(group -> further(gang, group).forEach(tasks::removeAll));
        return tasks;
    }

    /** Returns the parts of a group beyond its minimum size. */
    static List<List<Held>> further(Gang gang, TaskGroup group) {
        if (Slot.minimum(group) == group.getCount()) {
            return List.of();
        }
        List<List<Held>> parts = new ArrayList<>(gang.parts(group));
        // A broken slice is the first to leave, unless the others meet in it, and then the newest is.
        parts.subList(Math.min(Slot.meetingParts(group), parts.size()), parts.size())
                .sort(Comparator.comparingInt((List<Held> part) -> -part.size())
                        .thenComparingLong(part -> part.get(0).place()));
        int needed = 0;
        for (int tasks = 0; tasks < Slot.minimum(group) && needed < parts.size(); needed++) {
            tasks += parts.get(needed).size();
        }
        return parts.subList(needed, parts.size());
    }

    int level(Gang gang, List<Held> part) {
        List<Tenant> ancestry = policy.ancestry(gang.tenant());
        int level = ancestry.size();
        while (level > 0 && !covers(ancestry.get(level - 1), part)) {
            level--;
        }
        return level;
    }

    private boolean covers(Tenant tenant, List<Held> part) {
        Bounds guarantee = Bounds.of(tenant.getGuaranteed());
        if (!guarantee.name(Held.sum(part))) {
            return false;
        }
        for (Held held : part) {
            Ranked own = Objects.requireNonNull(byId.get(held.id()));
            Amounts older = Amounts.ZERO;
            for (Ranked other : ranked) {
                if (other.place < own.place && policy.isBelow(other.gang, tenant.getName())) {
                    older = older.plus(other.amounts);
                }
            }
            if (!guarantee.allow(older, own.amounts)) {
                return false;
            }
        }
        return true;
    }
}

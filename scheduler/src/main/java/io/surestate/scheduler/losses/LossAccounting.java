package io.surestate.scheduler.losses;

import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.NodeCapacity;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Divides the capacity of nodes among the causes. A device that is held has the cause of its holder. A free one has the
 * first of these that applies: switched off, down, held back, free while jobs waited, no demand. Single use.
 */
public final class LossAccounting {
    private final LossTally tally = new LossTally();
    private final Demand demand;
    private final String tenant;

    /** Maps each time to the change in the number of free devices. */
    private final NavigableMap<Long, Long> freeChanges = new TreeMap<>();

    private LossAccounting(Demand demand, String tenant) {
        this.demand = demand;
        this.tenant = tenant;
    }

    /** Counts what the tenant held, or all capacity if no tenant is given. */
    public static LossTally of(Map<String, NodeTimeline> nodes, Demand demand, long start, long end, String tenant) {
        LossAccounting accounting = new LossAccounting(demand, tenant);
        nodes.forEach((name, node) -> node.forEachPeriod(start, end, period -> accounting.add(name, period)));
        accounting.attributeFreeTime();
        return accounting.tally;
    }

    private void add(String node, NodeTimeline.Period period) {
        long millis = period.to() - period.from();
        NodeCapacity capacity = period.capacity();
        long left = capacity.getDevicesMilli();
        for (NodeTimeline.Use use : period.uses()) {
            // A node may have lost devices that are still held.
            long held = Math.min(left, use.milli());
            left -= held;
            if (tenant.isEmpty() || tenant.equals(use.owner().tenant())) {
                tally.add(use.cause(), node, held * millis);
                tally.attribute(use.cause(), use.owner(), held * millis);
            }
        }
        if (!tenant.isEmpty()) {
            return;
        }
        long unusable =
                capacity.getOff() ? left : Math.min(left, capacity.getDevicesMilli() - capacity.getUsableMilli());
        tally.add(
                capacity.getOff() ? LossCause.LOSS_CAUSE_SWITCHED_OFF : LossCause.LOSS_CAUSE_DOWN,
                node,
                unusable * millis);
        long free = left - unusable;
        if (period.heldBack()) {
            tally.add(LossCause.LOSS_CAUSE_HELD_BACK, node, free * millis);
        } else if (free > 0) {
            long waited = demand.waited(period.from(), period.to());
            tally.add(LossCause.LOSS_CAUSE_FREE_WHILE_WAITING, node, free * waited);
            tally.add(LossCause.LOSS_CAUSE_NO_DEMAND, node, free * (millis - waited));
            freeChanges.merge(period.from(), free, Long::sum);
            freeChanges.merge(period.to(), -free, Long::sum);
        }
    }

    /**
     * Attributes the free time to waiting jobs. This runs once for the cluster, since doing it for each node would cost
     * nodes times waits.
     */
    private void attributeFreeTime() {
        long free = 0;
        long since = 0;
        for (Map.Entry<Long, Long> change : freeChanges.entrySet()) {
            long devices = free;
            if (devices > 0) {
                demand.forEachJob(
                        since,
                        change.getKey(),
                        (job, millis) ->
                                tally.attribute(LossCause.LOSS_CAUSE_FREE_WHILE_WAITING, job, devices * millis));
            }
            free += change.getValue();
            since = change.getKey();
        }
    }
}

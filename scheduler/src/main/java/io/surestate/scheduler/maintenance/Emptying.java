package io.surestate.scheduler.maintenance;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.Closure;
import io.surestate.api.v1.Cordon;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.usage.LastEnds;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Empties one batch. A reservation keeps off the jobs that would end after its last one, and drains move what the maintenance does
 * not wait for. Times are timestamps. Immutable.
 *
 * @param drainFrom is when the deadline leaves no more time to wait, or {@link LastEnds#NEVER}
 */
record Emptying(Moment at, Occupancy occupancy, long drainFrom) {
    /** While it waits for a job without a time limit, the batch takes jobs of between one and two such periods. */
    private static final long HORIZON_MILLIS = 3_600_000;

    /** A slow start delays the end of a short job. If the window followed that, further short jobs could delay it for ever. */
    private static final long DELAY_MILLIS_IGNORED = 15 * 60_000;

    private static final long PRECISION_MILLIS = 60_000;

    /** Returns when the reservation begins, given when it did so far. */
    long windowStart(OptionalLong stored) {
        long end = occupancy.lastEnd();
        if (end == LastEnds.NEVER) {
            long ahead = stored.orElse(0) - at.now();
            boolean suits = ahead >= HORIZON_MILLIS && ahead <= 2 * HORIZON_MILLIS;
            return Math.min(drainFrom, suits ? stored.orElseThrow() : at.now() + 2 * HORIZON_MILLIS);
        }
        long wanted = Math.min(end, drainFrom);
        long delay = wanted - stored.orElse(0);
        boolean isKept = stored.isPresent()
                && (wanted <= at.now() ? stored.getAsLong() <= at.now() : delay >= 0 && delay <= DELAY_MILLIS_IGNORED);
        return isKept ? stored.getAsLong() : wanted;
    }

    /** Returns the cordons that the batch's nodes should have. */
    Map<String, Cordon> cordons(long windowStart) {
        boolean closed = windowStart <= at.now()
                || occupancy.occupants().stream().anyMatch(one -> one.exit() == Occupancy.Exit.EXTERNAL);
        ListMultimap<String, Occupancy.Occupant> byNode =
                Multimaps.index(occupancy.occupants(), one -> one.allocation().getNode());
        Map<String, Cordon> cordons = new TreeMap<>();
        for (NodeEntry node : occupancy.nodesUp()) {
            String name = node.node().getName();
            List<Occupancy.Occupant> held = byNode.get(name);
            if (!held.isEmpty() && held.stream().allMatch(this::leaves)) {
                cordons.put(name, drain(node, held));
            } else if ((closed || held.stream().anyMatch(this::leaves))
                    && !node.node().getStatus().getCordon().getAutomatic()) {
                cordons.put(name, at.cordon().build());
            }
        }
        return cordons;
    }

    /** Nothing moves for a batch that waits indefinitely anyway. */
    private boolean leaves(Occupancy.Occupant occupant) {
        return isOverdue() || (occupancy.lastEnd() != LastEnds.NEVER && occupancy.mustMove(occupant));
    }

    private boolean isOverdue() {
        return drainFrom <= at.now();
    }

    /** The deadline of a drain would override {@code minReady}, so a node gets one only when its replicas have left. */
    private Cordon drain(NodeEntry node, List<Occupancy.Occupant> held) {
        Cordon.Builder drain = at.cordon().setDrain(true);
        if (held.stream().anyMatch(one -> one.exit() == Occupancy.Exit.REPLACEMENT)) {
            return drain.build();
        }
        long wanted = ClusterTime.at(Math.max(at.now(), Math.min(drainFrom, occupancy.emptyBy())), at.state())
                .millis();
        long present = Maintenances.closure(
                        node.node().getStatus(), at.maintenance().getName())
                .map(Closure::getDeadlineMillis)
                .orElse(0L);
        return drain.setDeadlineMillis(present != 0 && present <= wanted + PRECISION_MILLIS ? present : wanted)
                .build();
    }
}

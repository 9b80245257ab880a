package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.GangPlacement;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.DisruptionBudgets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Evicts the jobs of other tenants from the nodes of windows that have begun. An elastic gang shrinks if it can. */
final class Intruders {
    /** A job that reaches its time limit this soon ends instead of being requeued. */
    private static final long EXPIRING_MILLIS = 60_000;

    /** The allocations of a job on reserved nodes, and the first window that excludes it. */
    private record Intruder(Window window, List<Allocation> allocations) {}

    private Intruders() {}

    /** Returns the evictions, as far as the budgets of the services allow them or have had their time. */
    static List<GangPlacement> evict(UsageTracker tracker, ReservationCalendar calendar, DisruptionBudgets budgets) {
        ClusterState state = tracker.state();
        Map<String, Intruder> intruders = new TreeMap<>();
        for (Window window : calendar.active()) {
            if (!window.preempts()) {
                continue;
            }
            window.reservation().getNodesList().stream()
                    .flatMap(node -> state.node(node).stream())
                    .flatMap(node -> node.allocations().stream())
                    .filter(allocation -> allocation.hasTask()
                            && !window.admits(tracker.tree().path(allocation.getTenant())))
                    .forEach(allocation -> intruders
                            .computeIfAbsent(
                                    allocation.getTask().getJobUid(), first -> new Intruder(window, new ArrayList<>()))
                            .allocations()
                            .add(allocation));
        }
        ClusterTime soon = ClusterTime.at(calendar.now() + EXPIRING_MILLIS, state);
        List<GangPlacement> gangs = new ArrayList<>();
        int evictions = 0;
        for (Map.Entry<String, Intruder> intruder : intruders.entrySet()) {
            Optional<JobEntry> victim = state.job(intruder.getKey())
                    .filter(entry -> RunningGang.isStoppable(entry.job())
                            && ClusterTime.expiryOf(entry.job()).isAfter(soon));
            if (victim.isEmpty()) {
                continue;
            }
            List<Allocation> allocations = new GangParts(state, victim.get())
                    .endingWith(intruder.getValue().allocations());
            Window window = intruder.getValue().window();
            boolean forced = victim.get().job().hasReplicaOf() && MinReadyWaits.end(state, window) <= calendar.now();
            if (!allocations.isEmpty()
                    && (budgets.take(victim.get().job()) || forced)
                    && evictions + allocations.size() <= LedgerLimits.PLACEMENTS_PER_PLAN_MAX) {
                evictions += allocations.size();
                List<Eviction> ofVictim =
                        JobFacts.evictions(allocations, "reservation " + window.name() + " has begun");
                gangs.add(GangPlacement.newBuilder()
                        .addAllEvictions(forced ? MinReadyWaits.forced(ofVictim) : ofVictim)
                        .build());
            }
        }
        return gangs;
    }
}

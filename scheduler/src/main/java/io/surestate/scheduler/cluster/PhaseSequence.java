package io.surestate.scheduler.cluster;

import io.surestate.api.Names;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanMode;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.view.NodeSignals;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Asks the phases in their order until one has a plan, and counts what that has cost. Not thread-safe. */
final class PhaseSequence {
    private final PassParts parts;
    private final List<Phase> phases;
    private boolean lastPlanStarted;
    private PassStatistics lastPass = PassStatistics.NONE;

    private record Planned(Phase phase, List<GangPlacement> gangs) {}

    PhaseSequence(PassParts parts, List<Phase> phases) {
        this.parts = parts;
        this.phases = phases;
    }

    /** @param open is asked for each phase, since the pass among them changes the reservations */
    Optional<Plan> plan(long clusterMillis, Supplier<OpenNodes> open, NodeSignals signals) {
        long offers = parts.pending().queue().offers();
        long searches = parts.scheduler().searches();
        long cuts = parts.budget().cuts();
        Optional<Planned> planned = first(clusterMillis, open, signals);
        lastPlanStarted = planned.filter(some -> some.phase().startsJobs()).isPresent();
        lastPass = new PassStatistics(
                planned.map(some -> some.phase().name()).orElse(""),
                (int) (parts.pending().queue().offers() - offers),
                (int) (parts.scheduler().searches() - searches),
                parts.budget().cuts() != cuts);
        return planned.map(some -> Plan.newBuilder()
                .setScheduler(Names.SCHEDULER_DEFAULT)
                .setSeenRevision(parts.tracker().state().revision())
                .setMode(PlanMode.PLAN_MODE_PER_GROUP)
                .addAllGangs(some.gangs())
                .build());
    }

    private Optional<Planned> first(long clusterMillis, Supplier<OpenNodes> open, NodeSignals signals) {
        for (Phase phase : phases) {
            List<GangPlacement> gangs =
                    phase.planner().apply(new Phase.Input(clusterMillis, open.get(), signals, lastPlanStarted));
            if (!gangs.isEmpty()) {
                return Optional.of(new Planned(phase, gangs));
            }
        }
        return Optional.empty();
    }

    PassStatistics lastPass() {
        return lastPass;
    }
}

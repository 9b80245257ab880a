package io.surestate.scheduler.virtual;

import io.surestate.api.JobGates;
import io.surestate.api.Names;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.PlaceGangRequest;
import io.surestate.api.v1.PlaceGangResponse;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanMode;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.AvoidedNodes;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.HungPaths;
import io.surestate.scheduler.filter.ReservationFilter;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Places single gangs for external schedulers, beside what these have placed and not committed yet. Not thread-safe. */
public final class BuiltinPlacer {
    /** Its policy draws no random numbers. */
    private final DefaultScheduler scheduler = DefaultScheduler.placing(() -> 0);

    /** Answers a request that names its tenant. Changes nothing. */
    public PlaceGangResponse place(ClusterState committed, long clusterMillis, PlaceGangRequest request) {
        JobEntry entry = committed
                .job(request.getJobUid())
                .filter(found -> found.job().getTenant().equals(request.getTenant()))
                .filter(found -> JobGates.isSchedulable(found.job()) || runs(found.job()))
                .orElse(null);
        if (entry == null) {
            return PlaceGangResponse.newBuilder()
                    .setReason("the tenant has no such job that could be placed or moved")
                    .build();
        }
        Job job = entry.job();
        ClusterState state = withAssumed(withoutVictims(committed, request.getAssumedList()), request.getAssumedList());
        scheduler.show(
                runs(job)
                        ? PlacementViews.without(state, NodeSignals.NONE, PlacementView.Reserved.NOTHING, entry)
                        : PlacementViews.of(state, NodeSignals.NONE, PlacementView.Reserved.NOTHING));
        PendingGang gang = new PendingGang(
                job.getUid(),
                job.getGeneration(),
                job.getStatus().getAttempt(),
                state.accelerators().alternatives(JobFacts.toPlace(job)),
                List.of(),
                true,
                AvoidedNodes.of(job, new TreeSet<>()).withHung(new HungPaths(state).filterFor(job)));
        List<Window> closed = closedTo(job, state, clusterMillis);
        Set<String> nodes = new TreeSet<>(request.getNodesList());
        NodeScope scope = NodeScope.outside(closed).filter(node -> nodes.isEmpty() || nodes.contains(node));
        PlaceGangResponse.Builder response = PlaceGangResponse.newBuilder();
        scheduler
                .take(gang, scope)
                .ifPresentOrElse(
                        response::setGang,
                        () -> response.setReason(scheduler.reason(gang, scope)
                                + (closed.isEmpty() ? "" : "; " + new ReservationFilter(closed).reason())));
        return response.build();
    }

    private static boolean runs(Job job) {
        return job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                && !job.getStatus().hasArray();
    }

    private static List<Window> closedTo(Job job, ClusterState state, long clusterMillis) {
        if (state.policy().reservations().isEmpty()) {
            return List.of();
        }
        return ReservationCalendar.at(
                        state.policy().reservations(),
                        clusterMillis + state.meta().getWallOffsetMillis())
                .closedTo(new TenantTree(state.policy().tenants()).path(job.getTenant()), JobFacts.limit(job));
    }

    /** Evicts and stops the victims in a copy of the state. A victim that has gone since is only a conflict. */
    private static ClusterState withoutVictims(ClusterState state, List<GangPlacement> assumed) {
        List<GangPlacement> evicting = assumed.stream()
                .filter(gang -> gang.getPlacementsCount() == 0 && gang.getMove().isEmpty())
                .toList();
        if (evicting.isEmpty()) {
            return state;
        }
        VirtualCluster copy = VirtualCluster.of(state);
        Set<String> victims = copy.victims(evicting);
        Plan.Builder plan =
                Plan.newBuilder().setScheduler(Names.SCHEDULER_DEFAULT).setMode(PlanMode.PLAN_MODE_PER_GROUP);
        copy.apply(Envelope.newBuilder().setCommitPlan(CommitPlan.newBuilder().setPlan(plan.addAllGangs(evicting))));
        victims.forEach(copy::stop);
        return copy.state();
    }

    /** Commits the claims to a copy of the state under names, since the ledger takes the gang of a job only whole. */
    private static ClusterState withAssumed(ClusterState state, List<GangPlacement> assumed) {
        Plan.Builder plan =
                Plan.newBuilder().setScheduler(Names.SCHEDULER_DEFAULT).setMode(PlanMode.PLAN_MODE_PER_GROUP);
        for (GangPlacement gang : assumed) {
            if (state.job(gang.getJobUid())
                    .filter(entry -> isOpen(entry.job(), gang))
                    .isPresent()) {
                // Each on its own, as the ledger refuses a named gang with an empty claim.
                for (Placement placement : gang.getPlacementsList()) {
                    String name = "assumed-" + plan.getGangsCount();
                    plan.addGangsBuilder()
                            .setName(name)
                            .addPlacements(placement.toBuilder().clearGroup().clearIndex());
                }
            }
        }
        if (plan.getGangsCount() == 0) {
            return state;
        }
        VirtualCluster copy = VirtualCluster.of(state);
        copy.apply(Envelope.newBuilder().setCommitPlan(CommitPlan.newBuilder().setPlan(plan)));
        return copy.state();
    }

    private static boolean isOpen(Job job, GangPlacement gang) {
        return job.getGeneration() == gang.getGeneration()
                && job.getStatus().getAttempt() == gang.getAttempt()
                && (gang.getMove().isEmpty() ? JobGates.isSchedulable(job) : runs(job));
    }
}

package io.surestate.scheduler.virtual;

import io.surestate.api.JobGates;
import io.surestate.api.Names;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanMode;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** A copy of the state with what an external scheduler has decided and not committed yet. Each change costs only its own size. Not thread-safe. */
final class AssumedState {
    /** Holds the assumed allocations by the uid of their job. */
    private final Map<String, List<Allocation>> byJob = new LinkedHashMap<>();

    /** Holds the gangs that {@link #state()} has yet to apply. */
    private final Map<String, GangPlacement> unapplied = new LinkedHashMap<>();

    private ClusterState state;
    private long names;
    private int placements;

    AssumedState(ClusterState committed) {
        this.state = committed;
    }

    /** Returns a state that may lack the latest placements, and costs nothing. */
    ClusterState jobs() {
        return state;
    }

    /** Returns the state with all that is assumed. */
    ClusterState state() {
        if (!unapplied.isEmpty()) {
            apply();
        }
        return state;
    }

    /** Counts the assumed placements. */
    int placements() {
        return placements;
    }

    /** Takes the evictions of the gangs that have no placements, and the placements of the others instead of their jobs' earlier ones. */
    void assume(List<GangPlacement> gangs) {
        evict(gangs.stream()
                .filter(gang -> gang.getPlacementsCount() == 0 && gang.getMove().isEmpty())
                .toList());
        gangs.forEach(gang -> withdraw(gang.getJobUid()));
        for (GangPlacement gang : gangs) {
            if (state.job(gang.getJobUid())
                    .filter(entry -> isOpen(entry.job(), gang))
                    .isPresent()) {
                add(gang);
            }
        }
    }

    /** Takes further placements of a job. */
    void add(GangPlacement gang) {
        placements += gang.getPlacementsCount();
        unapplied.merge(
                gang.getJobUid(),
                gang,
                (earlier, later) -> earlier.toBuilder()
                        .addAllPlacements(later.getPlacementsList())
                        .build());
    }

    void withdraw(String jobUid) {
        GangPlacement gang = unapplied.remove(jobUid);
        placements -= gang == null ? 0 : gang.getPlacementsCount();
        for (Allocation allocation : Objects.requireNonNullElse(byJob.remove(jobUid), List.<Allocation>of())) {
            state = state.apply(new Change.AllocationRemoved(allocation));
            placements--;
        }
    }

    /** Evicts and stops the victims. A victim that has gone since is only a conflict. */
    private void evict(List<GangPlacement> evicting) {
        if (evicting.isEmpty()) {
            return;
        }
        VirtualCluster copy = VirtualCluster.of(state);
        Set<String> victims = copy.victims(evicting);
        copy.apply(commit(plan().addAllGangs(evicting)));
        victims.forEach(copy::stop);
        state = copy.state();
    }

    /** Commits the claims under names, since the ledger takes the gang of a job only whole. */
    private void apply() {
        Plan.Builder plan = plan();
        Map<String, String> jobByName = new LinkedHashMap<>();
        for (GangPlacement gang : unapplied.values()) {
            // Each is a gang of its own, as the ledger refuses a named gang with an empty claim.
            for (Placement placement : gang.getPlacementsList()) {
                String name = "assumed-" + names++;
                jobByName.put(name, gang.getJobUid());
                plan.addGangsBuilder()
                        .setName(name)
                        .addPlacements(placement.toBuilder().clearGroup().clearIndex());
            }
        }
        unapplied.clear();
        placements -= jobByName.size();
        VirtualCluster copy = VirtualCluster.of(state);
        copy.onChange(change -> {
            if (change instanceof Change.AllocationPut put
                    && jobByName.containsKey(put.allocation().getName())) {
                byJob.computeIfAbsent(jobByName.get(put.allocation().getName()), first -> new ArrayList<>())
                        .add(put.allocation());
                placements++;
            }
        });
        copy.apply(commit(plan));
        state = copy.state();
    }

    private static Plan.Builder plan() {
        return Plan.newBuilder().setScheduler(Names.SCHEDULER_DEFAULT).setMode(PlanMode.PLAN_MODE_PER_GROUP);
    }

    private static Envelope.Builder commit(Plan.Builder plan) {
        return Envelope.newBuilder().setCommitPlan(CommitPlan.newBuilder().setPlan(plan));
    }

    private static boolean isOpen(Job job, GangPlacement gang) {
        return job.getGeneration() == gang.getGeneration()
                && job.getStatus().getAttempt() == gang.getAttempt()
                && (gang.getMove().isEmpty() ? JobGates.isSchedulable(job) : runs(job));
    }

    static boolean runs(Job job) {
        return job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                && !job.getStatus().hasArray();
    }
}

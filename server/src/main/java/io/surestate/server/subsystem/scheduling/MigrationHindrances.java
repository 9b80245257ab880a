package io.surestate.server.subsystem.scheduling;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.GroupSize;
import io.surestate.api.task.CheckpointLocations;
import io.surestate.api.task.PlannedStops;
import io.surestate.api.v1.CheckpointLocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Placement;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.List;
import java.util.Optional;

/** Says why a gang that should migrate stays where it is, apart from a lack of room. Pure. */
record MigrationHindrances(ClusterState state, MigrationCandidate gang, JobEntry entry, long nowMillis) {
    /** A gang that cannot be asked for a checkpoint moves within this time after it has committed one. */
    static final long AFTER_CHECKPOINT_MILLIS = 3_000;

    static MigrationHindrances of(ClusterState state, MigrationCandidate gang, long clusterMillis) {
        return new MigrationHindrances(
                state,
                gang,
                state.job(gang.jobUid()).orElseThrow(),
                clusterMillis + state.meta().getWallOffsetMillis());
    }

    /** Returns why the gang may neither restart nor shrink. An elastic gang without checkpoints keeps its state when it shrinks. */
    Optional<String> ofAnyChange() {
        Job job = entry.job();
        boolean mayShrink = !job.getSpec().hasCheckpoint()
                && job.getSpec().getGroupsList().stream().anyMatch(GroupSize::elastic);
        boolean onlyIndependent = gang.allocations().stream()
                .allMatch(one -> entry.isIndependent(one.getTask().getGroup()));
        return ofService().or(this::ofJob).or(() -> mayShrink || onlyIndependent ? Optional.empty() : ofRestart());
    }

    /** Returns why a drain would discard work if it restarted the gang now. */
    Optional<String> ofRestart() {
        Job job = entry.job();
        if (gang.kind() != MigrationCandidate.Kind.DRAIN) {
            return Optional.empty();
        }
        boolean hasCheckpoints = job.getSpec().hasCheckpoint();
        if ((hasCheckpoints || job.getSpec().hasSavesState()) && job.getStatus().getRunStartedMillis() == 0) {
            return Optional.of("it is starting, and has not shown yet where it saves its work");
        }
        if (PlannedStops.loseNoWork(job, entry.tasks())) {
            return Optional.empty();
        }
        if (!hasCheckpoints) {
            return Optional.of("it saves no state, so it runs to its end or to the deadline of the drain");
        }
        long age = nowMillis - job.getStatus().getCheckpoint().getCommittedMillis();
        boolean hasJustSaved = job.getStatus().hasCheckpoint() && Math.abs(age) <= AFTER_CHECKPOINT_MILLIS;
        return hasJustSaved
                ? Optional.empty()
                : Optional.of("it handles no checkpoint signal, so it moves right after its next checkpoint");
    }

    /** Returns why the program of a job with {@code savesState} might not find that state on these nodes. */
    Optional<String> ofPlacements(List<Placement> placements) {
        CheckpointLocation location = entry.job().getStatus().getCheckpointLocation();
        boolean leavesDisk = location.getLocal()
                && placements.stream()
                        .flatMap(placement -> state.node(placement.getNode()).stream())
                        .anyMatch(node -> !CheckpointLocations.isSeenBy(
                                location, node.node().getName(), node.node().getSpec()));
        return leavesDisk
                ? Optional.of("its working directory is on the disk of node " + location.getNode())
                : Optional.empty();
    }

    /** A service replaces the replicas on a drained node itself. */
    private Optional<String> ofService() {
        boolean drained = gang.allocations().stream()
                .anyMatch(allocation ->
                        state.node(allocation.getNode()).orElseThrow().draining());
        return ReadyReplicas.serviceOf(state, entry.job()).flatMap(service -> {
            Optional<String> minReady =
                    ReadyReplicas.stopProblem(state, entry.job()).map(why -> "it is " + why);
            return drained
                    ? Optional.of("service " + service.getName() + " is starting its replacement"
                            + minReady.map(why -> "; " + why + ", which a drain with a deadline overrides")
                                    .orElse(""))
                    : minReady;
        });
    }

    private Optional<String> ofJob() {
        Job job = entry.job();
        if (job.getStatus().getPhase() != JobPhase.JOB_PHASE_RUNNING) {
            return Optional.of("it is being stopped");
        }
        if (job.getSpec().getIgnoreCordons()) {
            return Optional.of("it has ignoreCordons, so it runs to its end");
        }
        if (job.getSpec().getNoRequeue()
                || job.getSpec().getGroupsList().stream().anyMatch(BatchSupervisor::forbidsRequeue)) {
            return Optional.of("it has noRequeue, so it runs to its end or to the deadline of the drain");
        }
        if (!job.getSpec().getScheduler().equals(SchedulingLoop.SCHEDULER)) {
            return Optional.of("its scheduler, " + job.getSpec().getScheduler() + ", moves it");
        }
        return entry.tasks().stream()
                .filter(task -> !task.getNode().isEmpty())
                .flatMap(task -> state.node(task.getNode()).stream())
                .filter(node -> !node.ready())
                .findFirst()
                .map(node -> "node " + node.node().getName() + ", where its other tasks are, does not answer");
    }
}

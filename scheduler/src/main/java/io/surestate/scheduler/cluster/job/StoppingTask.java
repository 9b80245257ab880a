package io.surestate.scheduler.cluster.job;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.Job;
import io.surestate.statemachine.job.limits.GraceLimits;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.ConsumableTable;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A task that is being stopped, and still holds its resources.
 *
 * @param job is empty if that was cancelled by force
 * @param due when the task has had all its grace periods
 */
public record StoppingTask(Allocation allocation, Optional<Job> job, ClusterTime due) {
    /** A task and its epilog get this long beyond the grace periods, as by Slurm's {@code UnkillableStepTimeout}. */
    public static final long OVERDUE_MILLIS = 60_000;

    /** Returns those among these allocations. */
    public static List<StoppingTask> among(ClusterState state, Stream<Allocation> allocations) {
        return allocations
                .filter(one -> one.hasTask() && one.getState() == AllocationState.ALLOCATION_STATE_RELEASING)
                .map(one -> {
                    Optional<Job> job = state.job(one.getTask().getJobUid()).map(JobEntry::job);
                    ClusterTime since = one.getChangedClusterMillis() == 0
                            ? ClusterTime.at(one.getChangedMillis(), state)
                            : new ClusterTime(one.getChangedClusterMillis());
                    return new StoppingTask(
                            one,
                            job,
                            since.plus(job.map(own -> new GraceLimits(state, own).longestStopMillis())
                                    .orElse(JobLimits.STOP_GRACE_MILLIS)));
                })
                .toList();
    }

    /** Returns those that are overdue at this time. */
    public static List<StoppingTask> overdue(ClusterState state, ClusterTime now) {
        return among(state, state.nodes().stream().flatMap(node -> node.allocations().stream())).stream()
                .filter(task -> !task.overdueAt().isAfter(now))
                .toList();
    }

    /** Returns those for which the nominations of a job wait, the last one first. */
    public static List<StoppingTask> awaitedBy(ClusterState state, String uid) {
        List<Allocation> nominations = state.nominatedFor(uid);
        Map<String, List<Allocation>> byNode = new TreeMap<>();
        nominations.forEach(one ->
                byNode.computeIfAbsent(one.getNode(), _ -> new ArrayList<>()).add(one));
        List<StoppingTask> awaited = new ArrayList<>();
        byNode.forEach((name, own) -> state.node(name)
                .filter(node -> node.isOccupiedFor(uid))
                .ifPresent(node -> awaited.addAll(awaitedOn(state, node, own))));
        if (awaited.isEmpty() && nominations.stream().anyMatch(ConsumableTable::in)) {
            awaited.addAll(among(state, state.takersOfCluster().stream()));
        }
        awaited.sort(Comparator.comparing(StoppingTask::due).reversed());
        return awaited;
    }

    /** If devices are missing, it waits for those who have them. Any task may have the cores or the memory. */
    private static List<StoppingTask> awaitedOn(ClusterState state, NodeEntry node, List<Allocation> nominations) {

        List<Integer> wanted =
                nominations.stream().flatMap(StoppingTask::devices).toList();
        List<StoppingTask> stopping = among(state, node.allocations().stream());
        List<StoppingTask> onDevices = stopping.stream()
                .filter(task -> devices(task.allocation()).anyMatch(wanted::contains))
                .toList();
        return onDevices.isEmpty() ? stopping : onDevices;
    }

    private static Stream<Integer> devices(Allocation allocation) {
        return allocation.getClaim().getDevicesList().stream().map(DeviceShare::getOrdinal);
    }

    /** Returns the time from which no claimant counts on its resources. */
    public ClusterTime overdueAt() {
        return due.plus(OVERDUE_MILLIS);
    }

    /** Describes it to the owner of a job that waits for it. */
    public String describe(ClusterState state, Job reader) {
        return "the stop of " + job.map(own -> JobFacts.nameFor(reader, own)).orElse("a cancelled job") + " on node "
                + allocation.getNode() + ", due by " + Instant.ofEpochSecond(due.timestamp(state) / 1_000);
    }
}

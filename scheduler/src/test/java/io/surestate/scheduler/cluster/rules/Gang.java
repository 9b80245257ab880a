package io.surestate.scheduler.cluster.rules;

import io.surestate.api.Names;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.FailedNode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A job with its allocations, which are in the order of their indexes.
 *
 * @param running is false for a job that an earlier gang of the same plan stops or starts
 */
record Gang(JobEntry entry, List<Held> held, boolean running) {
    static final long FOR_EVER = Long.MAX_VALUE / 4;

    Job job() {
        return entry.job();
    }

    String uid() {
        return job().getUid();
    }

    String name() {
        return job().getName();
    }

    String tenant() {
        return job().getTenant();
    }

    JobSpec spec() {
        return job().getSpec();
    }

    JobStatus status() {
        return job().getStatus();
    }

    /** Returns whether the built-in scheduler has the job. Of any other, the queue only grants the turn. */
    boolean isOwn() {
        return spec().getScheduler().equals(Names.SCHEDULER_DEFAULT);
    }

    boolean isRigid() {
        return spec().getGroupsList().stream()
                .allMatch(group -> Slot.minimum(group) == group.getCount() && group.getSpares() == 0);
    }

    /** Returns whether the job runs with an independent group below its minimum. */
    boolean isBelowMinimum() {
        return running
                && spec().getGroupsList().stream()
                        .anyMatch(group -> Slot.isIndependent(group) && members(group) < Slot.minimum(group));
    }

    private long members(TaskGroup group) {
        return entry.tasks().stream()
                .filter(task -> task.getGroup().equals(group.getName())
                        && task.getState() != TaskState.TASK_STATE_PENDING
                        && !task.getLeaving())
                .count();
    }

    TaskGroup group(String name) {
        return entry.group(name).orElseThrow();
    }

    List<Held> tasks() {
        return held.stream().filter(one -> !one.slot().isSpare()).toList();
    }

    List<Held> tasks(TaskGroup group) {
        return held.stream()
                .filter(one -> one.slot().isIn(group) && !one.slot().isSpare())
                .toList();
    }

    List<Held> spares(TaskGroup group) {
        return held.stream()
                .filter(one -> one.slot().isIn(group) && one.slot().isSpare())
                .toList();
    }

    /** Returns the tasks of each slice, or each task of a group without slices. */
    List<List<Held>> parts(TaskGroup group) {
        Map<Integer, List<Held>> parts = new TreeMap<>();
        tasks(group)
                .forEach(task -> parts.computeIfAbsent(task.slot().part(), first -> new ArrayList<>())
                        .add(task));
        return List.copyOf(parts.values());
    }

    /** Returns the mask of the nodes that see its checkpoints. */
    int nodesWithCheckpoints() {
        return status().getCheckpointLocation().getLocal()
                ? Host.mask(List.of(status().getCheckpointLocation().getNode()))
                : -1;
    }

    int failedNodes() {
        return Host.mask(
                status().getFailedNodesList().stream().map(FailedNode::getNode).toList());
    }

    long limit() {
        return spec().getTimeLimitMillis() == 0 ? FOR_EVER : spec().getTimeLimitMillis();
    }

    /** The grace period is cut to the time limit, but not below 30 s. */
    long stopMillis() {
        long asked = spec().getStopGraceMillis() == 0 ? 5_000 : spec().getStopGraceMillis();
        return Math.min(asked, Math.max(limit(), 30_000)) + job().getReplicaOf().getStopDelayMillis();
    }

    long restartMillis() {
        return spec().hasResizeTimeMillis()
                ? spec().getResizeTimeMillis()
                : SchedulingLimits.RESIZE_TIME_MILLIS_DEFAULT;
    }

    /** Returns whether the job is in the queue and past its backoff. */
    boolean isWaiting(long now) {
        return status().getPhase() == JobPhase.JOB_PHASE_PENDING
                && held.isEmpty()
                && (isOwn() || (status().hasTurn() && status().getTurn().getNotBeforeMillis() <= now))
                && !status().getThrottled()
                && status().getNotBeforeMillis() <= now;
    }
}

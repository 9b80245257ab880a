package io.surestate.server.subsystem.job;

import io.surestate.api.WaitReasons;
import io.surestate.api.v1.ArrayStatus;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.cluster.reason.NominationReason;
import io.surestate.statemachine.job.ArrayThrottle;
import io.surestate.statemachine.job.JobArrays;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the code for what a job waits for.
 *
 * @param queued the scheduler's reason for a job that is pending and not gated; empty if only the leader knows it
 */
record JobWaits(Function<Job, Optional<WaitReason>> queued) {

    /**
     * Empty if only the leader knows.
     *
     * @param silent whether a node of its tasks does not answer
     */
    Optional<WaitReason> of(ClusterState state, Job job, boolean silent) {
        if (silent) {
            return code(WaitCode.WAIT_CODE_NODE_UNRESPONSIVE);
        }
        boolean array = job.getStatus().hasArray();
        return switch (job.getStatus().getPhase()) {
            case JOB_PHASE_PENDING -> pending(state, job);
            case JOB_PHASE_NOMINATED -> code(NominationReason.code(job));
            case JOB_PHASE_RUNNING -> array ? pending(state, job) : running(state, job);
            case JOB_PHASE_RESTARTING, JOB_PHASE_FAILING, JOB_PHASE_CANCELLING ->
                code(WaitCode.WAIT_CODE_TASKS_STOPPING);
            default -> Optional.of(WaitReasons.NONE);
        };
    }

    private Optional<WaitReason> pending(ClusterState state, Job job) {
        if (job.hasElement() && state.job(job.getUid()).isEmpty()) {
            // The element has no job yet.
            return state.job(job.getElement().getArrayUid()).flatMap(array -> pending(state, array.job()));
        }
        return WaitReasons.ofGate(job).or(() -> job.getStatus().hasArray() ? array(state, job) : queued.apply(job));
    }

    /** An array waits for what its first pending element waits for, or else for its limit. */
    private Optional<WaitReason> array(ClusterState state, Job array) {
        ArrayStatus counts = array.getStatus().getArray();
        int limit = array.getSpec().getArray().getMaxRunning();
        boolean more = !counts.getQueued().isEmpty();
        boolean full = more && limit > 0 && ArrayThrottle.used(array) >= limit;
        Optional<Job> first = state.elements(array).stream()
                .map(JobEntry::job)
                .filter(element -> element.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING)
                .filter(element -> !more || !element.getStatus().getThrottled())
                .filter(element -> !full || WaitReasons.ofGate(element).isEmpty())
                .findFirst();
        if (first.isPresent()) {
            return pending(state, first.get());
        }
        if (!more) {
            return Optional.of(WaitReasons.NONE);
        }
        return code(JobArrays.freeSlots(array) > 0 ? WaitCode.WAIT_CODE_QUEUED : WaitCode.WAIT_CODE_ARRAY_LIMIT);
    }

    private static Optional<WaitReason> running(ClusterState state, Job job) {
        JobEntry entry = state.job(job.getUid()).orElseThrow();
        if (job.getStatus().getCompleting()) {
            return code(WaitCode.WAIT_CODE_TASKS_STOPPING);
        }
        if (entry.count(TaskState.TASK_STATE_ALLOCATED) + entry.count(TaskState.TASK_STATE_STARTING) > 0) {
            return code(WaitCode.WAIT_CODE_TASKS_STARTING);
        }
        return entry.wantsMore() ? code(WaitCode.WAIT_CODE_GROWTH) : Optional.of(WaitReasons.NONE);
    }

    private static Optional<WaitReason> code(WaitCode code) {
        return Optional.of(WaitReasons.of(code));
    }
}

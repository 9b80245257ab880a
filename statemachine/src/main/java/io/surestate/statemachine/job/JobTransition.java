package io.surestate.statemachine.job;

import static io.surestate.statemachine.state.value.JobState.CANCELLED;
import static io.surestate.statemachine.state.value.JobState.CANCELLING;
import static io.surestate.statemachine.state.value.JobState.COMPLETING;
import static io.surestate.statemachine.state.value.JobState.FAILED;
import static io.surestate.statemachine.state.value.JobState.FAILING;
import static io.surestate.statemachine.state.value.JobState.NEW;
import static io.surestate.statemachine.state.value.JobState.NOMINATED;
import static io.surestate.statemachine.state.value.JobState.NOMINATED_IN_PLACE;
import static io.surestate.statemachine.state.value.JobState.PENDING;
import static io.surestate.statemachine.state.value.JobState.RESTARTING;
import static io.surestate.statemachine.state.value.JobState.RESTARTING_IN_PLACE;
import static io.surestate.statemachine.state.value.JobState.RUNNING;
import static io.surestate.statemachine.state.value.JobState.SUCCEEDED;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.RestartStatus;
import io.surestate.statemachine.state.value.Invariants;
import io.surestate.statemachine.state.value.JobState;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The transition table of a job, and the only code that changes a job's {@link JobState}. Each row names the states in which the
 * transition is allowed, and the state to which it leads. Released logs take every row, so none may lose a state.
 */
public enum JobTransition {
    SUBMIT(EnumSet.of(NEW), PENDING),
    /** A plan gives the gang resources that are still being released. */
    NOMINATE(EnumSet.of(PENDING), NOMINATED),
    /** The nominations can no longer be bound, or the job is held or resized. */
    WITHDRAW(EnumSet.of(NOMINATED, NOMINATED_IN_PLACE), PENDING),
    /** The gang's allocations are bound. */
    START(EnumSet.of(PENDING, NOMINATED, NOMINATED_IN_PLACE), RUNNING),
    /** The leader task or every program has succeeded. */
    COMPLETE(EnumSet.of(RUNNING), COMPLETING),

    /** The attempt has failed, stalled, lost a node or outgrown a learned size, and the job gets another. */
    RETRY(EnumSet.of(RUNNING), RESTARTING),
    /** The gang is preempted or migrated. */
    EVICT(EnumSet.of(RUNNING, COMPLETING), RESTARTING),
    /** A user ends the attempt. That is also possible in the grace period after a time limit. */
    REQUEUE(EnumSet.of(RUNNING, FAILING), RESTARTING),
    /** A user queues a job again that has finished, or an array because of one of its elements. */
    REQUEUE_FINISHED(EnumSet.of(SUCCEEDED, FAILED, CANCELLED), PENDING),
    /** A restart in place begins. */
    KEEP_ALLOCATIONS(EnumSet.of(RESTARTING), RESTARTING_IN_PLACE),
    /** A restart in place is abandoned while the old tasks are still stopping, or independent tasks have yet to stop. */
    DROP_ALLOCATIONS(EnumSet.of(RESTARTING_IN_PLACE, NOMINATED_IN_PLACE), RESTARTING),

    /** The attempt has failed, and the job gets no other. */
    GIVE_UP(EnumSet.of(RUNNING, RESTARTING_IN_PLACE, NOMINATED_IN_PLACE), FAILING),
    /** The job has reached its deadline or its time limit. */
    EXPIRE(EnumSet.of(PENDING, NOMINATED, NOMINATED_IN_PLACE, RUNNING, RESTARTING, RESTARTING_IN_PLACE), FAILING),
    /** The job is cancelled in any live state. A second cancel can force the first. */
    CANCEL(EnumSet.complementOf(EnumSet.of(NEW, SUCCEEDED, FAILED, CANCELLED)), CANCELLING),

    // One of these follows when the last task of an attempt has ended.
    RETURN_TO_QUEUE(EnumSet.of(RESTARTING), PENDING),
    AWAIT_NOMINATIONS(EnumSet.of(RESTARTING), NOMINATED),
    AWAIT_RESTART(EnumSet.of(RESTARTING_IN_PLACE), NOMINATED_IN_PLACE),
    END_SUCCEEDED(EnumSet.of(RUNNING, COMPLETING), SUCCEEDED),
    END_FAILED(EnumSet.of(FAILING), FAILED),
    END_CANCELLED(EnumSet.of(CANCELLING), CANCELLED),

    /** The programs of an interrupted attempt turn out to have succeeded. */
    SUCCEED_LATE(EnumSet.of(PENDING, RESTARTING, FAILING), SUCCEEDED),

    /** The same, while independent tasks have yet to stop. */
    COMPLETE_LATE(EnumSet.of(RESTARTING_IN_PLACE, NOMINATED_IN_PLACE), COMPLETING),

    // An array mirrors its elements, and a job that was sent to another region mirrors its copy there.
    MIRROR_PENDING(EnumSet.of(PENDING, RUNNING), PENDING),
    MIRROR_RUNNING(EnumSet.of(PENDING, RUNNING), RUNNING),
    MIRROR_SUCCEEDED(EnumSet.of(PENDING, RUNNING, CANCELLING), SUCCEEDED),
    MIRROR_FAILED(EnumSet.of(PENDING, RUNNING, FAILING, CANCELLING), FAILED),
    MIRROR_CANCELLED(EnumSet.of(PENDING, RUNNING, CANCELLING), CANCELLED);

    @SuppressWarnings("ImmutableEnumChecker") // The set is an unmodifiable view, and nothing else refers to its source.
    private final Set<JobState> from;

    private final JobState to;

    JobTransition(Set<JobState> from, JobState to) {
        this.from = Collections.unmodifiableSet(from);
        this.to = to;
    }

    public Set<JobState> from() {
        return from;
    }

    public JobState to() {
        return to;
    }

    public boolean isAllowedFor(Job job) {
        return from.contains(JobState.of(job));
    }

    /**
     * Sets the fields from which the new state follows, and returns the status.
     *
     * @throws IllegalStateException if the table does not allow the transition, which is a bug of the caller
     */
    public JobStatus.Builder applyTo(JobStatus.Builder status) {
        JobState present = JobState.of(status);
        Invariants.check(from.contains(present), "a job that is %s cannot take the transition %s", present, this);
        status.setPhase(to.phase());
        if (to == COMPLETING) {
            status.setCompleting(true);
        }
        if (to.restartsInPlace()) {
            // Merging an empty message makes the field present, and keeps what it holds.
            status.mergeRestart(RestartStatus.getDefaultInstance());
        } else if (to != FAILING && to != CANCELLING) {
            // In those two states the field stays, so that tasks that are already stopping keep their short grace
            // period.
            status.clearRestart();
        }
        return status;
    }
}

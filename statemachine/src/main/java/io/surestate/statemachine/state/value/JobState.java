package io.surestate.statemachine.state.value;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatusOrBuilder;

/**
 * The states of a job's life. A state is not stored: it follows from the fields {@code phase}, {@code restart} and {@code completing}
 * of the job's status. Users see only the phase.
 */
public enum JobState {
    /** The job has not been submitted. */
    NEW(JobPhase.JOB_PHASE_UNSPECIFIED),
    /** The job waits to be placed. */
    PENDING(JobPhase.JOB_PHASE_PENDING),
    /** The gang has nominations, whose resources are still being released. */
    NOMINATED(JobPhase.JOB_PHASE_NOMINATED),
    /** The gang restarts in place. Its old tasks have ended, and it waits for its backoff, for replacements or for its resources. */
    NOMINATED_IN_PLACE(JobPhase.JOB_PHASE_NOMINATED),
    /** The gang is allocated. */
    RUNNING(JobPhase.JOB_PHASE_RUNNING),
    /** The leader task or every program has succeeded, and the remaining tasks are being stopped. */
    COMPLETING(JobPhase.JOB_PHASE_RUNNING),
    /** The tasks are being stopped, and another attempt follows. */
    RESTARTING(JobPhase.JOB_PHASE_RESTARTING),
    /** The tasks are being stopped, and the gang keeps its healthy allocations as nominations for the next attempt. */
    RESTARTING_IN_PLACE(JobPhase.JOB_PHASE_RESTARTING),
    /** The tasks are being stopped, and the job then fails. */
    FAILING(JobPhase.JOB_PHASE_FAILING),
    /** The tasks are being stopped, and the job is then cancelled. */
    CANCELLING(JobPhase.JOB_PHASE_CANCELLING),
    SUCCEEDED(JobPhase.JOB_PHASE_SUCCEEDED),
    FAILED(JobPhase.JOB_PHASE_FAILED),
    CANCELLED(JobPhase.JOB_PHASE_CANCELLED);

    private final JobPhase phase;

    JobState(JobPhase phase) {
        this.phase = phase;
    }

    public static JobState of(Job job) {
        return of(job.getStatus());
    }

    public static JobState of(JobStatusOrBuilder status) {
        return switch (status.getPhase()) {
            case JOB_PHASE_UNSPECIFIED, UNRECOGNIZED -> NEW;
            case JOB_PHASE_PENDING -> PENDING;
            case JOB_PHASE_NOMINATED -> status.hasRestart() ? NOMINATED_IN_PLACE : NOMINATED;
            case JOB_PHASE_RUNNING -> status.getCompleting() ? COMPLETING : RUNNING;
            case JOB_PHASE_RESTARTING -> status.hasRestart() ? RESTARTING_IN_PLACE : RESTARTING;
            case JOB_PHASE_FAILING -> FAILING;
            case JOB_PHASE_CANCELLING -> CANCELLING;
            case JOB_PHASE_SUCCEEDED -> SUCCEEDED;
            case JOB_PHASE_FAILED -> FAILED;
            case JOB_PHASE_CANCELLED -> CANCELLED;
        };
    }

    /** Whether the job restarts in place, or did when it was cancelled or reached its deadline. */
    public static boolean wasStoppedForRestartInPlace(Job job) {
        return job.getStatus().hasRestart();
    }

    /** The phase that is stored and shown for this state. */
    public JobPhase phase() {
        return phase;
    }

    public boolean restartsInPlace() {
        return this == RESTARTING_IN_PLACE || this == NOMINATED_IN_PLACE;
    }
}

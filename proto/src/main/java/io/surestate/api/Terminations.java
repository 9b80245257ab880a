package io.surestate.api;

import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.PrologResult;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.Termination;

/**
 * Says how a task, an attempt or a job ended, also if it was recorded without a code. The state machine uses this, so a
 * change needs a feature level.
 */
public final class Terminations {
    private static final int NOT_EXECUTABLE = 126;
    private static final int NOT_FOUND = 127;

    private Terminations() {}

    /** An end for which no task's exit is to blame. */
    public static Termination of(EndCode code) {
        return Termination.newBuilder().setCode(code).build();
    }

    /** How a task in a final state ended. */
    public static Termination of(Task task) {
        return Termination.newBuilder()
                .setCodeValue(
                        task.getEndCodeValue() != 0
                                ? task.getEndCodeValue()
                                : inferred(task).getNumber())
                .setExitCode(task.getExitCode())
                .setSignal(task.getSignal())
                .build();
    }

    /** How a task ended, by its agent's final report. */
    public static Termination of(TaskReport report) {
        return of(Task.newBuilder()
                .setState(report.getState())
                .setEndCodeValue(report.getDenied() ? EndCode.END_CODE_DENIED_VALUE : report.getEndCodeValue())
                .setExitCode(report.getExitCode())
                .setSignal(report.getSignal())
                .setReason(report.getReason())
                .setProlog(report.getProlog())
                .build());
    }

    /** How a finished job ended. */
    public static Termination of(JobStatus status) {
        if (status.hasTermination()) {
            return status.getTermination();
        }
        return switch (status.getEndCause()) {
            case END_CAUSE_TIME_LIMIT -> of(EndCode.END_CODE_TIME_LIMIT);
            case END_CAUSE_DEADLINE -> of(EndCode.END_CODE_DEADLINE);
            case END_CAUSE_DEPENDENCY -> of(EndCode.END_CODE_DEPENDENCY);
            default -> inferred(status);
        };
    }

    /**
     * How an attempt ended.
     *
     * @param restart the event RESTARTING that follows it
     * @param cause the last failure, loss or preemption among its events, or the default instance
     */
    public static Termination ofAttempt(JobEvent restart, JobEvent cause) {
        if (restart.hasTermination()) {
            return restart.getTermination();
        }
        return switch (cause.getKind()) {
            case JOB_EVENT_KIND_TASK_FAILED -> LegacyEndReasons.ofTask(cause.getMessage());
            case JOB_EVENT_KIND_NODE_LOST -> of(EndCode.END_CODE_NODE_FAILED);
            case JOB_EVENT_KIND_PREEMPTED -> of(EndCode.END_CODE_PREEMPTED);
            case JOB_EVENT_KIND_MOVED -> of(EndCode.END_CODE_MOVED);
            default -> of(EndCode.END_CODE_REQUEUED);
        };
    }

    /** The code of a failed program of which only the exit is known. */
    public static EndCode ofExit(int exitCode, int signal) {
        if (signal != 0) {
            return EndCode.END_CODE_SIGNALLED;
        }
        return switch (exitCode) {
            case 0 -> EndCode.END_CODE_EXIT_UNKNOWN;
            case NOT_EXECUTABLE, NOT_FOUND -> EndCode.END_CODE_COMMAND_NOT_RUNNABLE;
            default -> EndCode.END_CODE_NONZERO_EXIT;
        };
    }

    /** Whether the node could not start the program. This goes by the range of numbers, so it covers the codes of later releases. */
    public static boolean isStartFailure(Termination end) {
        return end.getCodeValue() >= EndCode.END_CODE_LAUNCH_FAILED_VALUE
                && end.getCodeValue() < EndCode.END_CODE_NODE_FAILED_VALUE;
    }

    private static EndCode inferred(Task task) {
        return switch (task.getState()) {
            case TASK_STATE_SUCCEEDED -> EndCode.END_CODE_COMPLETED;
            case TASK_STATE_FAILED -> LegacyEndReasons.ofTask(task.getReason(), task.getExitCode(), task.getSignal());
            case TASK_STATE_LOST ->
                task.getProlog() == PrologResult.PROLOG_RESULT_FAILED
                        ? EndCode.END_CODE_PROLOG_FAILED
                        : EndCode.END_CODE_NODE_FAILED;
            case TASK_STATE_PREEMPTED, TASK_STATE_CANCELLED -> EndCode.END_CODE_STOPPED;
            default -> EndCode.END_CODE_UNSPECIFIED;
        };
    }

    private static Termination inferred(JobStatus status) {
        return switch (status.getPhase()) {
            case JOB_PHASE_SUCCEEDED -> of(EndCode.END_CODE_COMPLETED);
            case JOB_PHASE_CANCELLED -> of(EndCode.END_CODE_CANCELLED);
            case JOB_PHASE_FAILED ->
                status.hasArray() ? of(EndCode.END_CODE_ELEMENTS_FAILED) : LegacyEndReasons.ofJob(status.getReason());
            default -> Termination.getDefaultInstance();
        };
    }
}

package io.surestate.statemachine.job;

import io.surestate.api.JobGates;
import io.surestate.api.Words;
import io.surestate.api.task.KeptSteps;
import io.surestate.api.v1.CheckpointCommit;
import io.surestate.api.v1.CheckpointHistory;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.Termination;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.failure.FailureClass;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;

/**
 * Takes a job back to an earlier checkpoint step, on request or by its policy. The step changes only while no task runs, so no report
 * of the old attempt can commit the bad step again.
 */
public final class Rollbacks {
    private static final String REQUESTED = "on request";

    private Rollbacks() {}

    /** Returns why the job cannot resume from the step. */
    public static Optional<Outcome> refusal(JobEntry entry, long step) {
        Job job = entry.job();
        if (!job.getSpec().hasCheckpoint()) {
            return Optional.of(LiveJobs.illegal(job, "a job with checkpoints"));
        }
        if (job.getStatus().hasArray()) {
            return Optional.of(LiveJobs.illegal(job, "one element of this array, since each has its own checkpoints"));
        }
        if (JobGates.isRemote(job)) {
            return Optional.of(LiveJobs.illegal(job, "a job of this region; address its copy with --region"));
        }
        KeptSteps kept = KeptSteps.of(job, entry.tasks());
        return kept.mayHave(step)
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE, "step", Long.toString(step), expected(kept)));
    }

    private static String expected(KeptSteps kept) {
        return kept.steps().isEmpty()
                ? "0, since the job's agents have reported no step that all tasks keep; those before 0.7.0 report none"
                : "a step that is kept: " + kept.text();
    }

    /** Rolls a waiting job back at once, and one that is being stopped at the end of its attempt. */
    public static void request(StateTransaction txn, Job job, long step) {
        JobEdit edit = new JobEdit(txn, job);
        if (job.getStatus().getPhase() == JobPhase.JOB_PHASE_RESTARTING) {
            // A last checkpoint would be useless, and the program might delete the wanted step for it.
            edit.status().setPlannedStop(false).getCheckpointHistoryBuilder().setRequestedStep(step);
        } else {
            rollBack(edit, step, REQUESTED);
        }
        edit.commit();
    }

    /** Returns whether the step may be one that was given up. Agents that list no kept steps can report it before they set it aside. */
    static boolean isStale(Job job, TaskReport report) {
        return report.getKeptStepsCount() == 0
                && report.getCheckpointStep()
                        <= job.getStatus().getCheckpointHistory().getGivenUpStep();
    }

    /** Records the kept steps of an attempt whose tasks have all ended, and chooses the step of the next one. */
    static void attemptEnded(StateTransaction txn, JobEntry entry) {
        Job job = entry.job();
        if (!txn.hasLevel(FeatureLevels.ROLLBACKS) || !job.getSpec().hasCheckpoint()) {
            return;
        }
        KeptSteps kept = KeptSteps.of(job, entry.tasks());
        JobEdit edit = new JobEdit(txn, job);
        edit.status()
                .getCheckpointHistoryBuilder()
                .clearRequestedStep()
                .clearKeptSteps()
                .addAllKeptSteps(kept.steps())
                .setTruncated(kept.truncated());
        boolean restarts = job.getStatus().getPhase() == JobPhase.JOB_PHASE_RESTARTING;
        if (restarts && job.getStatus().getCheckpointHistory().hasRequestedStep()) {
            grant(txn, edit, kept, job.getStatus().getCheckpointHistory().getRequestedStep());
            return;
        }
        if (restarts && job.getSpec().getCheckpoint().getRollBackAfter() > 0) {
            followPolicy(edit, entry, kept);
        }
        edit.commit();
    }

    /** Holds the job if the step was deleted after the request, since a further run could delete more. */
    private static void grant(StateTransaction txn, JobEdit edit, KeptSteps kept, long step) {
        if (kept.mayHave(step)) {
            rollBack(edit, step, REQUESTED);
            edit.commit();
        } else {
            String reason =
                    Tasks.cut("step " + step + " was gone when the job had stopped (expected: " + expected(kept) + ")");
            edit.status().setReason(reason);
            var _ = HeldJobs.setHeld(txn, edit.commit(), true, reason);
        }
    }

    private static void followPolicy(JobEdit edit, JobEntry entry, KeptSteps kept) {
        long step = edit.status().getCheckpoint().getStep();
        CheckpointHistory.Builder history = edit.status().getCheckpointHistoryBuilder();
        if (failedWithoutProgress(entry)) {
            history.setFailedResumes(history.getFailedResumes() + 1);
        }
        List<Long> earlier = kept.upTo(step - 1).steps();
        if (earlier.isEmpty()) {
            return;
        }
        long target = earlier.getLast();
        if (!kept.mayHave(step) && entry.tasks().stream().anyMatch(task -> lacks(task, step))) {
            rollBack(edit, target, "because it is missing");
        } else if (history.getFailedResumes()
                >= entry.job().getSpec().getCheckpoint().getRollBackAfter()) {
            rollBack(
                    edit,
                    target,
                    "because " + Words.counted(history.getFailedResumes(), "attempt") + " from it failed");
        }
    }

    /** A node that sees no step at all may only lack the mount. */
    private static boolean lacks(Task task, long step) {
        return task.getKeptStepsCount() > 0 && !KeptSteps.of(task).mayHave(step);
    }

    /** Only a failure of the program itself counts against the step that it was given. */
    private static boolean failedWithoutProgress(JobEntry entry) {
        JobStatus status = entry.job().getStatus();
        Termination end = status.getTermination();
        boolean byProgram = switch (end.getCode()) {
            case END_CODE_NONZERO_EXIT, END_CODE_SIGNALLED, END_CODE_OUT_OF_MEMORY, END_CODE_STALLED -> true;
            default -> false;
        };
        // A retry with a larger size has no backoff, and is no failure.
        return byProgram
                && status.getNotBeforeMillis() != 0
                && FailureClass.of(entry.job().getSpec().getRetry(), end.getExitCode(), end.getSignal())
                        == FailureClass.COUNTS
                && status.getAttempt() > status.getCheckpoint().getAttempt()
                && entry.gangTasks().stream()
                        .allMatch(task ->
                                task.getAttempt() > status.getCheckpoint().getAttempt());
    }

    private static void rollBack(JobEdit edit, long step, String why) {
        Job job = edit.job().build();
        long from = job.getStatus().getCheckpoint().getStep();
        if (step == from) {
            return;
        }
        CheckpointCommit target = CheckpointCommits.of(job, step);
        // The nodes were not to blame for the failures.
        JobStatus.Builder status = edit.status().clearFailedNodes().clearCheckpoint();
        if (step > 0) {
            status.setCheckpoint(target.getCheckpoint());
        }
        CheckpointHistory.Builder history = status.getCheckpointHistoryBuilder().clearFailedResumes();
        // The end of a run that goes on adds only its time until the target.
        long withGivenUp = status.getProductiveMillis() + history.getGivenUpMillis();
        status.setProductiveMillis(Math.max(
                0, Math.min(target.getProductiveMillis(), step > from ? withGivenUp : status.getProductiveMillis())));
        history.setGivenUpMillis(withGivenUp - status.getProductiveMillis())
                .setGivenUpStep(Math.max(from, history.getGivenUpStep()));
        long seconds = (CheckpointCommits.of(job, from).getProductiveMillis() - target.getProductiveMillis()) / 1_000;
        edit.event(
                JobEventKind.JOB_EVENT_KIND_ROLLED_BACK,
                "to " + (step == 0 ? "the beginning" : "step " + step) + "; gave up step " + from + " " + why
                        + (seconds > 0 ? ", and with it " + seconds + " s of work" : ""));
    }
}

package io.surestate.statemachine.job;

import io.surestate.api.EffectiveTime;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.task.CheckpointSources;
import io.surestate.api.v1.Checkpoint;
import io.surestate.api.v1.CheckpointCommit;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import java.util.List;

/** Remembers when a job committed its last checkpoints, so that a rollback knows how much work it gives up. Pure. */
public final class CheckpointCommits {
    private CheckpointCommits() {}

    /** Records a checkpoint that is about to replace the committed one. */
    static void add(JobStatus.Builder status, Checkpoint checkpoint) {
        long since = status.getRunStartedMillis();
        long inRun = since == 0
                ? 0
                : EffectiveTime.withoutWaits(since, checkpoint.getCommittedMillis(), status.getNodeWaitsList());
        List<CheckpointCommit> earlier = status.getCheckpointHistory().getCommitsList().stream()
                .filter(commit -> step(commit) <= status.getCheckpoint().getStep())
                .toList();
        status.getCheckpointHistoryBuilder()
                .clearFailedResumes()
                .clearCommits()
                .addAllCommits(
                        earlier.subList(Math.max(0, earlier.size() + 1 - AgentLimits.KEPT_STEPS_MAX), earlier.size()))
                .addCommits(commit(checkpoint, status.getProductiveMillis() + inRun));
    }

    /** Gives a new job the step of the earlier job from which it resumes. */
    static void resume(StateTransaction txn, JobEdit edit) {
        JobSpec spec = edit.job().getSpec();
        if (spec.hasResumeSource() && txn.hasLevel(FeatureLevels.RESUMED_JOBS)) {
            Checkpoint checkpoint = Checkpoint.newBuilder()
                    .setStep(spec.getResumeSource().getStep())
                    .setCommittedMillis(txn.timestampMillis())
                    .build();
            add(edit.status(), checkpoint);
            edit.status().setCheckpoint(checkpoint);
            CheckpointSources.location(spec.getResumeSource()).ifPresent(edit.status()::setCheckpointLocation);
        }
    }

    /** Prepares for a productive time that begins anew at zero. */
    public static void rebase(JobStatus.Builder status) {
        if (status.hasCheckpointHistory()) {
            for (CheckpointCommit.Builder commit :
                    status.getCheckpointHistoryBuilder().clearGivenUpMillis().getCommitsBuilderList()) {
                commit.setProductiveMillis(commit.getProductiveMillis() - status.getProductiveMillis());
            }
        }
    }

    /** Returns the commit of a step. One without a record is interpolated between its neighbours. */
    static CheckpointCommit of(Job job, long step) {
        JobStatus status = job.getStatus();
        List<CheckpointCommit> known = status.getCheckpointHistory().getCommitsList();
        CheckpointCommit next = known.stream()
                .filter(commit -> step(commit) >= step)
                .findFirst()
                .orElseGet(() -> commit(status.getCheckpoint(), status.getProductiveMillis()));
        CheckpointCommit previous = known.stream()
                .filter(commit -> step(commit) < step)
                .reduce((older, newer) -> newer)
                .orElseGet(() -> beginning(job, next));
        double part = step >= step(next) ? 1 : (double) (step - step(previous)) / (step(next) - step(previous));
        long millis = between(
                previous.getCheckpoint().getCommittedMillis(),
                next.getCheckpoint().getCommittedMillis(),
                part);
        return commit(
                next.getCheckpoint().toBuilder()
                        .setStep(step)
                        .setCommittedMillis(millis)
                        .build(),
                between(previous.getProductiveMillis(), next.getProductiveMillis(), part));
    }

    private static CheckpointCommit beginning(Job job, CheckpointCommit first) {
        long started = Math.max(job.getCreatedMillis(), job.getStatus().getStartedMillis());
        return commit(
                Checkpoint.newBuilder()
                        .setCommittedMillis(
                                Math.min(started, first.getCheckpoint().getCommittedMillis()))
                        .build(),
                Math.min(0, first.getProductiveMillis()));
    }

    private static long between(long from, long to, double part) {
        return from + Math.round((to - from) * part);
    }

    private static CheckpointCommit commit(Checkpoint checkpoint, long productiveMillis) {
        return CheckpointCommit.newBuilder()
                .setCheckpoint(checkpoint)
                .setProductiveMillis(productiveMillis)
                .build();
    }

    private static long step(CheckpointCommit commit) {
        return commit.getCheckpoint().getStep();
    }
}

package io.surestate.scheduler.cluster.reason;

import io.surestate.api.Words;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.RestartStatus;
import io.surestate.api.v1.WaitCode;
import io.surestate.scheduler.cluster.job.StoppingTask;
import io.surestate.statemachine.job.InPlaceRestart;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.value.JobState;
import java.util.List;
import java.util.Optional;

/** Says what a nominated job waits for. Pure. */
public final class NominationReason {
    private NominationReason() {}

    /** Returns the wait code of any nominated job. */
    public static WaitCode code(Job job) {
        JobStatus status = job.getStatus();
        if (status.getRestart().getMissingTasks() > 0 || status.getRestart().getMoveUntilMillis() != 0) {
            return WaitCode.WAIT_CODE_REPLACEMENT;
        }
        return InPlaceRestart.mayStart(job) ? WaitCode.WAIT_CODE_NOMINATED : WaitCode.WAIT_CODE_RETRY_BACKOFF;
    }

    /** Names the task that is expected to stop last of those in its way. */
    public static String of(ClusterState state, Job job) {
        return ofRestart(job).orElseGet(() -> {
            List<StoppingTask> awaited = StoppingTask.awaitedBy(state, job.getUid());
            if (awaited.isEmpty()) {
                return "its resources are nominated for it and still being released";
            }
            return stops(state, job, awaited) + "; the resources are nominated for it";
        });
    }

    /** Describes the first of these stops to the owner of a job that waits for them, and counts the others. */
    public static String stops(ClusterState state, Job job, List<StoppingTask> awaited) {
        return awaited.getFirst().describe(state, job)
                + (awaited.size() > 1 ? ", and of " + Words.counted(awaited.size() - 1L, "further task") : "");
    }

    /** Returns the reason, or empty if the job waits for neither replacements nor its backoff. */
    public static Optional<String> ofRestart(Job job) {
        if (JobState.of(job) != JobState.NOMINATED_IN_PLACE || InPlaceRestart.mayStart(job)) {
            return Optional.empty();
        }
        RestartStatus restart = job.getStatus().getRestart();
        if (restart.getMissingTasks() == 0) {
            return Optional.of(
                    restart.getMoveUntilMillis() == 0
                            ? "the end of its backoff; it keeps its nodes"
                            : "nodes outside a coming reservation; it keeps its own if none are free");
        }
        String suspects = String.join(", ", restart.getSuspectNodesList());
        return Optional.of("a replacement node for " + Words.counted(restart.getMissingTasks(), "task")
                + "; it keeps its other nodes for up to " + JobLimits.REPLACEMENT_WAIT_MILLIS_MAX / 1_000
                + " s, and then "
                + (suspects.isEmpty() ? "" : "uses " + suspects + " again if it can, or ") + "returns to the queue");
    }
}

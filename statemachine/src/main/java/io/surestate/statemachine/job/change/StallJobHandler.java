package io.surestate.statemachine.job.change;

import io.surestate.api.Names;
import io.surestate.api.limits.StallLimits;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.StallStatus;
import io.surestate.api.v1.SuspectRank;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.StallJob;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.FailedAttempts;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.job.Tasks;
import io.surestate.statemachine.job.failure.FailedNodes;
import io.surestate.statemachine.job.failure.FailureClass;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Ends a stalled attempt as a failure. Only the nodes of suspect ranks are avoided afterwards. */
public final class StallJobHandler {
    public Outcome decide(StateTransaction txn, StallJob command) {
        if (!txn.hasLevel(FeatureLevels.STALLS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.STALLS);
        }
        Optional<JobEntry> stalled =
                txn.state().job(command.getJobUid()).filter(entry -> runs(entry, command.getAttempt()));
        if (stalled.isEmpty()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    Names.message(
                            "job",
                            command.getJobUid(),
                            "a stall policy, and attempt " + command.getAttempt() + " running"));
        }
        end(txn, stalled.get(), command);
        return Outcomes.job(txn.state().job(command.getJobUid()).orElseThrow().job());
    }

    private static boolean runs(JobEntry entry, int attempt) {
        JobStatus status = entry.job().getStatus();
        return entry.job().getSpec().hasStall()
                && entry.state() == JobState.RUNNING
                && status.getAttempt() == attempt
                && entry.count(TaskState.TASK_STATE_RUNNING) > 0;
    }

    private static void end(StateTransaction txn, JobEntry entry, StallJob command) {
        Job job = entry.job();
        if (FailedAttempts.requeueIfPreempted(txn, job, "stalled: " + command.getDiagnosis())) {
            return;
        }
        List<SuspectRank> suspects = command.getSuspectsList().stream()
                .limit(StallLimits.SUSPECTS_MAX)
                .toList();
        // One task for each node, so that a stall counts once against it.
        Map<String, Task> blamed = new LinkedHashMap<>();
        suspects.forEach(suspect -> entry.task(suspect.getGroup(), suspect.getIndex())
                .filter(task -> task.getState() == TaskState.TASK_STATE_RUNNING)
                .ifPresent(task -> blamed.putIfAbsent(task.getNode(), task)));
        String diagnosis = Tasks.cut(command.getDiagnosis());
        JobEdit edit = new JobEdit(txn, job);
        edit.terminate(EndCode.END_CODE_STALLED);
        edit.status()
                .setFailures(job.getStatus().getFailures() + 1)
                .setStall(StallStatus.newBuilder()
                        .setCount(job.getStatus().getStall().getCount() + 1)
                        .setTimeMillis(txn.timestampMillis())
                        .setDiagnosis(diagnosis)
                        .addAllSuspects(suspects));
        edit.stalled(
                blamed.values().stream().findFirst().orElse(Task.getDefaultInstance()),
                diagnosis,
                command.getStalledMillis());
        blamed.values().forEach(task -> FailedNodes.add(edit.status(), task));
        FailedAttempts.retryOrFail(
                txn, job, edit, FailureClass.COUNTS, Tasks.cut("stalled: " + diagnosis), blamed.keySet());
    }
}

package io.surestate.statemachine.job.change;

import io.surestate.api.JobGates;
import io.surestate.api.Signals;
import io.surestate.api.Words;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskSignal;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.SignalJob;
import io.surestate.log.v1.SignalJobOrBuilder;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.job.LiveJobs;
import java.util.List;

/** Records a signal in the running tasks of a job or array, where their agents find it. */
public final class SignalJobHandler {
    public Outcome decide(StateTransaction txn, SignalJob command) {
        if (!txn.hasLevel(FeatureLevels.JOB_CHANGES)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.JOB_CHANGES);
        }
        return LiveJobs.change(
                txn, command.getTenant(), command.getJob(), (within, job) -> signalAll(within, job, command));
    }

    /** Returns whether the command is not for all tasks of its job. */
    public static boolean selectsTasks(SignalJobOrBuilder command) {
        return !command.getGroup().isEmpty() || command.hasIndex();
    }

    private static Outcome signalAll(StateTransaction txn, Job job, SignalJob command) {
        String name = Signals.name(command.getNumber()).orElse("");
        List<Job> members = LiveJobs.members(txn, job);
        List<Job> running = members.stream()
                .filter(member -> !runningTasks(txn, member, command).isEmpty())
                .toList();
        if (name.isEmpty()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT, "signal", Integer.toString(command.getNumber()), "1 to 31");
        }
        if (running.isEmpty() && selectsTasks(command)) {
            return LiveJobs.illegal(job, "a job of this region in which such a task runs");
        }
        if (running.isEmpty() && members.stream().noneMatch(JobGates::isRemote)) {
            return LiveJobs.illegal(job, "a job with running tasks");
        }
        if (name.equals("SIGSTOP")
                && job.getSpec().getGroupsList().stream()
                        .anyMatch(group -> !group.getImage().isEmpty())) {
            return LiveJobs.illegal(job, "a job without containers, whose runtime cannot forward SIGSTOP");
        }
        return running.stream()
                .flatMap(member -> OldAgents.refusal(txn, member, "send signals").stream())
                .findFirst()
                .orElseGet(() -> {
                    running.forEach(member -> signal(txn, member, command, name));
                    return Outcomes.job(LiveJobs.entry(txn, job).job());
                });
    }

    /** A task that is still starting would get the signal before it has a handler. */
    private static List<Task> runningTasks(StateTransaction txn, Job job, SignalJob command) {
        return OldAgents.placedTasks(txn, job).stream()
                .filter(task -> task.getState() == TaskState.TASK_STATE_RUNNING)
                .filter(task ->
                        command.getGroup().isEmpty() || command.getGroup().equals(task.getGroup()))
                .filter(task -> !command.hasIndex() || command.getIndex() == task.getIndex())
                .toList();
    }

    private static void signal(StateTransaction txn, Job job, SignalJob command, String name) {
        List<Task> tasks = runningTasks(txn, job, command);
        for (Task task : tasks) {
            int count = task.getSignalsCount();
            txn.put(task.toBuilder()
                    .clearSignals()
                    .addAllSignals(
                            task.getSignalsList().subList(Math.max(0, count + 1 - JobLimits.SIGNALS_KEPT_MAX), count))
                    .addSignals(TaskSignal.newBuilder()
                            .setSequence(
                                    count == 0 ? 1 : task.getSignals(count - 1).getSequence() + 1)
                            .setNumber(command.getNumber())
                            .setTarget(command.getTarget())));
        }
        JobEdit edit = new JobEdit(txn, job);
        edit.event(JobEventKind.JOB_EVENT_KIND_SIGNALLED, name + " to " + Words.counted(tasks.size(), "task"));
        edit.commit();
    }
}

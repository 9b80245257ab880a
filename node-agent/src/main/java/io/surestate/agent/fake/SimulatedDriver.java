package io.surestate.agent.fake;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskDriver;
import io.surestate.agent.driver.TaskStates;
import io.surestate.api.Terminations;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * A task driver that simulates tasks on the caller's clock. Agent thread only.
 *
 * <p>The driver outlives the agent core that uses it, as processes outlive an agent: give it to the next one.
 */
public final class SimulatedDriver implements TaskDriver {
    private static final int KEPT_STEPS = 3;

    private final TaskScript script;
    private final TreeMap<String, Virtual> tasks = new TreeMap<>();
    private long nextPid = 1;
    private long nowMillis;

    public SimulatedDriver(TaskScript script) {
        this.script = script;
    }

    private static final class Virtual {
        private final DesiredTask desired;
        private final TaskScript.Run run;
        private final long startMillis;
        private TaskReport report;
        private long stopMillis = Long.MAX_VALUE;
        private boolean fenced;
        private NodeEffect effect = NodeEffect.NONE;

        Virtual(DesiredTask desired, TaskScript.Run run, long startMillis, TaskReport report) {
            this.desired = desired;
            this.run = run;
            this.startMillis = startMillis;
            this.report = report;
        }

        Optional<LiveUsage> usage(long nowMillis) {
            return run.deviceUsePercent().isEmpty()
                    ? Optional.empty()
                    : Optional.of(SimulatedUsage.after(
                            Math.max(0, nowMillis - startMillis),
                            desired,
                            run.deviceUsePercent().getAsInt()));
        }

        boolean isUnchangedAt(long nowMillis) {
            return report.getState() == TaskState.TASK_STATE_RUNNING
                    && !desired.hasCheckpoint()
                    && nowMillis < Math.min(stopMillis, startMillis + run.millis());
        }

        KnownTask known() {
            return new KnownTask(desired, report);
        }
    }

    @Override
    public void start(DesiredTask task) {
        String id = task.getAllocation().getId();
        if (tasks.containsKey(id)) {
            return;
        }
        if (!task.getStartError().isEmpty()) {
            TaskReport failed = TaskStates.report(task, TaskState.TASK_STATE_FAILED)
                    .setEndCode(task.getStartErrorCode())
                    .setReason(TaskStates.cut("cannot be started: " + task.getStartError()))
                    .build();
            tasks.put(
                    id, new Virtual(KnownTask.withoutLaunchData(task), new TaskScript.Run(0, 0, 0), nowMillis, failed));
            return;
        }
        TaskReport report = TaskStates.report(task, TaskState.TASK_STATE_STARTING)
                .setPid(nextPid++)
                .build();
        Virtual started = new Virtual(KnownTask.withoutLaunchData(task), script.run(task), nowMillis, report);
        started.effect = NodeEffect.of(task);
        tasks.put(id, started);
    }

    @Override
    public void stop(String allocationId, long graceMillis) {
        Virtual task = tasks.get(allocationId);
        if (task != null && !task.known().ended()) {
            long delay = Math.min(graceMillis, task.run.stopMillis());
            task.stopMillis = Math.min(task.stopMillis, nowMillis + delay);
            task.report = task.report.toBuilder()
                    .setState(TaskState.TASK_STATE_STOPPING)
                    .build();
        }
    }

    @Override
    public void fence(String allocationId) {
        Virtual task = tasks.get(allocationId);
        if (task != null && !task.known().ended()) {
            task.stopMillis = nowMillis;
            task.fenced = true;
        }
    }

    @Override
    public void forget(String allocationId) {
        Virtual task = tasks.get(allocationId);
        if (task != null && task.known().ended()) {
            tasks.remove(allocationId);
        }
    }

    @Override
    public void poll(long nowMillis) {
        this.nowMillis = nowMillis;
        for (Virtual task : tasks.values()) {
            if (!task.known().ended() && !task.isUnchangedAt(nowMillis)) {
                advance(task, nowMillis);
            }
        }
    }

    private static void advance(Virtual task, long nowMillis) {
        long endMillis = task.startMillis + task.run.millis();
        TaskReport.Builder next = task.report.toBuilder();
        if (task.desired.hasCheckpoint()) {
            long interval = Math.max(1, task.desired.getCheckpoint().getIntervalMillis());
            long until = Math.min(nowMillis, Math.min(endMillis, task.stopMillis));
            next.setCheckpointStep(task.desired.getResumeStep() + (until - task.startMillis) / interval);
            next.clearKeptSteps();
            LongStream.rangeClosed(Math.max(1, next.getCheckpointStep() - KEPT_STEPS + 1), next.getCheckpointStep())
                    .forEach(next::addKeptSteps);
        }
        if (nowMillis >= task.stopMillis && task.stopMillis < endMillis) {
            next.setSignal(task.fenced ? 9 : 15);
            next.setState(task.fenced ? TaskState.TASK_STATE_LOST : TaskState.TASK_STATE_CANCELLED);
            next.setReason(task.fenced ? "the node's lease expired; the task was killed" : "stopped");
        } else if (nowMillis >= endMillis) {
            boolean failed = task.run.exitCode() != 0;
            next.setExitCode(task.run.exitCode());
            next.setState(failed ? TaskState.TASK_STATE_FAILED : TaskState.TASK_STATE_SUCCEEDED);
            next.setEndCode(failed ? Terminations.ofExit(task.run.exitCode(), 0) : EndCode.END_CODE_COMPLETED);
            next.setReason(failed ? "exit code " + task.run.exitCode() : "");
        } else if (next.getState() == TaskState.TASK_STATE_STARTING) {
            next.setState(TaskState.TASK_STATE_RUNNING);
        }
        if (TaskStates.isFinal(next.getState())) {
            task.usage(Math.min(endMillis, task.stopMillis)).ifPresent(usage -> next.setUsage(usage.getTotal()));
        }
        task.report = next.build();
    }

    @Override
    public List<KnownTask> tasks() {
        return tasks.values().stream().map(Virtual::known).toList();
    }

    /** Returns that of the tasks that have not ended. */
    public NodeEffect effect() {
        NodeEffect all = NodeEffect.NONE;
        for (Virtual task : tasks.values()) {
            if (!task.effect.equals(NodeEffect.NONE) && !task.known().ended()) {
                all = all.plus(task.effect);
            }
        }
        return all;
    }

    /** Of the tasks that have not ended. */
    public List<LiveUsage> usage() {
        List<LiveUsage> usage = new ArrayList<>();
        for (Virtual task : tasks.values()) {
            if (!task.known().ended()) {
                task.usage(nowMillis).ifPresent(usage::add);
            }
        }
        return usage;
    }
}

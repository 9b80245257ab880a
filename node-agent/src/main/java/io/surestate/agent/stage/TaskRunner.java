package io.surestate.agent.stage;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskDriver;
import io.surestate.agent.driver.TaskStates;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.StageWait;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Takes each task of a node through the stages, to the driver, and back. A task is known from its first {@link #start} until
 * {@link #forget}, and counts as ended only when all stages have released it. Agent thread only; every call may be repeated.
 */
public final class TaskRunner {
    private final TaskDriver driver;
    private final List<TaskStage> stages;
    /** By allocation id. */
    private final Map<String, StagedTask> staged = new TreeMap<>();

    private long nowMillis;

    public TaskRunner(TaskDriver driver, List<TaskStage> stages) {
        this.driver = driver;
        this.stages = List.copyOf(stages);
    }

    /** Takes up the tasks of the previous agent process. Precedes all other calls; may block. */
    public void recover() throws IOException {
        List<KnownTask> launched = driver.tasks();
        launched.forEach(task -> track(task.desired()));
        for (TaskStage stage : stages) {
            for (RecoveredTask found : stage.recover(launched)) {
                StagedTask task = track(found.task());
                found.end().ifPresent(task::endUnlaunched);
            }
        }
    }

    private StagedTask track(DesiredTask task) {
        return staged.computeIfAbsent(task.getAllocation().getId(), id -> new StagedTask(task, stages.size()));
    }

    /** Passes the newest desired state to the stages. */
    public void follow(DesiredState desired) {
        stages.forEach(stage -> stage.follow(desired));
    }

    /**
     * Takes a task that is unknown or {@link KnownTask#waits} as far as it can go now.
     *
     * @param mayLaunch asked last, once all stages are ready
     */
    public void start(DesiredTask task, Predicate<DesiredTask> mayLaunch) {
        track(task)
                .prepare(task, stages, nowMillis)
                .filter(prepared -> driver.acceptsStarts() && mayLaunch.test(prepared))
                .ifPresent(driver::start);
    }

    /** Ends an unknown task without starting it. The stages release it like any other. */
    public void abandon(DesiredTask task, TaskReport end) {
        track(task).stop(end);
    }

    /** See {@link TaskDriver#update}. */
    public void update(DesiredTask task) {
        driver.update(task);
    }

    /** Stops a task with its grace period, after a checkpoint if the servers ask for one. */
    public void stop(DesiredTask task) {
        if (stages.stream().anyMatch(stage -> stage.delaysStop(task))) {
            return;
        }
        String id = task.getAllocation().getId();
        cancelUnlaunched(id);
        if (task.getStopCauseValue() != 0 || task.getCheckpointFirst()) {
            driver.update(task);
        }
        if (task.getCheckpointFirst()) {
            driver.retire(id, driver.graceMillis(task));
        } else {
            driver.stop(id, driver.graceMillis(task));
        }
    }

    /** Stops a task with another grace period than its own. */
    public void stop(String allocationId, long graceMillis) {
        cancelUnlaunched(allocationId);
        driver.stop(allocationId, graceMillis);
    }

    private void cancelUnlaunched(String allocationId) {
        Optional.ofNullable(staged.get(allocationId))
                .ifPresent(task -> task.stop(TaskStates.neverStarted(task.desired())));
    }

    /** See {@link TaskDriver#fence}. */
    public void fence(String allocationId) {
        Optional.ofNullable(staged.get(allocationId))
                .ifPresent(task ->
                        task.stop(TaskStates.lost(task.desired(), "the node lost track of it before it started")));
        driver.fence(allocationId);
    }

    /** Drops a task that has ended and is released. */
    public void forget(String allocationId) {
        StagedTask task = staged.get(allocationId);
        if (task == null || task.isReleased()) {
            driver.forget(allocationId);
            stages.forEach(stage -> stage.forget(allocationId));
            staged.remove(allocationId);
        }
    }

    /** Updates all tasks, and releases those that have ended, at this time of the boot clock. */
    public void poll(long nowMillis) {
        this.nowMillis = nowMillis;
        driver.poll(nowMillis);
        stages.forEach(stage -> stage.poll(nowMillis));
        List<KnownTask> launched = staged.isEmpty() ? List.of() : driver.tasks();
        if (allRun(launched)) {
            return;
        }
        NodeTasks now = new NodeTasks(actual(launched));
        staged.forEach((id, task) ->
                now.get(id).filter(KnownTask::ended).ifPresent(ended -> task.release(ended, stages, now)));
    }

    /** Whether the driver has exactly the staged tasks and none has ended, as at most polls: the stages then change nothing. */
    private boolean allRun(List<KnownTask> launched) {
        Iterator<String> ids = staged.keySet().iterator();
        for (KnownTask task : launched) {
            if (!ids.hasNext() || !ids.next().equals(task.allocationId()) || task.ended()) {
                return false;
            }
        }
        return !ids.hasNext();
    }

    private Map<String, KnownTask> actual(List<KnownTask> launched) {
        Map<String, KnownTask> actual = new TreeMap<>();
        launched.forEach(task -> actual.put(task.allocationId(), task));
        staged.forEach((id, task) -> actual.computeIfAbsent(id, unknown -> task.unlaunched()));
        return actual;
    }

    /** Every known task. Cancelled ones come last: the servers count one as a node loss, unless they have heard of its cause first. */
    public List<KnownTask> tasks() {
        List<KnownTask> launched = driver.tasks();
        if (staged.isEmpty() || allRun(launched)) {
            return launched;
        }
        List<KnownTask> tasks = new ArrayList<>();
        actual(launched).forEach((id, task) -> {
            StagedTask progress = staged.get(id);
            tasks.add(progress == null ? task : progress.reported(task));
        });
        tasks.sort(Comparator.comparing(task -> task.report().getState() == TaskState.TASK_STATE_CANCELLED));
        return tasks;
    }

    /** Adds what the stages report. */
    public void report(Heartbeat.Builder heartbeat) {
        stages.forEach(stage -> stage.report(heartbeat));
    }

    /** The tasks that wait in a stage. */
    public List<StageWait> waits() {
        return staged.values().stream()
                .flatMap(task -> task.waiting().stream())
                .limit(AgentLimits.LISTED_TASKS_MAX)
                .toList();
    }

    /** The tasks as of one poll. */
    private final class NodeTasks implements Peers {
        private final Map<String, KnownTask> actual;

        NodeTasks(Map<String, KnownTask> actual) {
            this.actual = actual;
        }

        Optional<KnownTask> get(String allocationId) {
            return Optional.ofNullable(actual.get(allocationId));
        }

        @Override
        public boolean isActive(String allocationId) {
            return !wasStopped(allocationId)
                    && get(allocationId)
                            .filter(task -> !task.ended() && task.report().getState() != TaskState.TASK_STATE_STOPPING)
                            .isPresent();
        }

        @Override
        public boolean wasStopped(String allocationId) {
            return Optional.ofNullable(staged.get(allocationId))
                    .filter(StagedTask::wasStopped)
                    .isPresent();
        }

        @Override
        public void stop(String allocationId) {
            get(allocationId).ifPresent(task -> TaskRunner.this.stop(task.desired()));
        }
    }
}

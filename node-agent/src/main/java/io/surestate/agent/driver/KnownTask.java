package io.surestate.agent.driver;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.InitContainer;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;

/**
 * A task that exists on the node or ended here and is not forgotten yet.
 *
 * @param desired what it was started from, see {@link #withoutLaunchData}; with a lost journal only its allocation id, epoch and task
 * @param report what is true of it now
 */
public record KnownTask(DesiredTask desired, TaskReport report) {
    /** Without arguments, environment, mounts, gang and secrets, which are large or confidential, and needed for the start alone. */
    public static DesiredTask withoutLaunchData(DesiredTask task) {
        TaskGroup.Builder group = task.getGroup().toBuilder()
                .clearEnv()
                .clearMounts()
                .clearCommand()
                .clearInitContainers();
        task.getGroup().getCommandList().stream().findFirst().ifPresent(group::addCommand);
        if (group.hasSetup()) {
            group.getSetupBuilder().clearCommand().clearFiles();
        }
        for (InitContainer init : task.getGroup().getInitContainersList()) {
            group.addInitContainersBuilder()
                    .setName(init.getName())
                    .setImageEntrypoint(init.getImageEntrypoint())
                    .addAllCommand(init.getCommandList().stream().limit(1).toList());
        }
        return task.toBuilder().setGroup(group).clearGang().clearSecrets().build();
    }

    public String allocationId() {
        return report.getAllocationId();
    }

    /** Whether it waits in a stage, and the driver does not have it yet. The servers hear nothing of it yet. */
    public boolean waits() {
        return TaskStates.waits(report.getState());
    }

    /** Its process tree is proven empty; nothing of it will ever run again. */
    public boolean ended() {
        return TaskStates.isFinal(report.getState());
    }

    /** Whether it has ended without being stopped or lost. */
    public boolean endedItself() {
        return report.getState() == TaskState.TASK_STATE_SUCCEEDED || report.getState() == TaskState.TASK_STATE_FAILED;
    }

    /** An ended task as the servers may see it while its resources must stay allocated. */
    public KnownTask unfinished() {
        TaskReport.Builder unfinished = report.toBuilder();
        if (endedItself()) {
            // STOPPING would tell the servers that the task did not end by itself.
            unfinished
                    .setState(report.getPid() > 0 ? TaskState.TASK_STATE_RUNNING : TaskState.TASK_STATE_STARTING)
                    .setExitState(report.getState());
        } else {
            unfinished
                    .setState(TaskState.TASK_STATE_STOPPING)
                    .clearExitCode()
                    .clearSignal()
                    .clearReason()
                    .clearEndCode();
        }
        return new KnownTask(desired, unfinished.build());
    }
}

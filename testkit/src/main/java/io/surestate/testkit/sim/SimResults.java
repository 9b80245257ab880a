package io.surestate.testkit.sim;

import io.surestate.agent.stage.Preparation;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobInput;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.state.Change;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The stage that copies a task's inputs. It waits for as long as a machine that has one is off. One serves all agents. Not thread-safe. */
final class SimResults implements TaskStage {
    private final SimWorld world;
    /** The nodes on which the tasks of each finished job have succeeded, by its uid. */
    private final Map<String, List<String>> nodes = new HashMap<>();

    SimResults(SimWorld world) {
        this.world = world;
    }

    /** The same job, which needs the results of another. */
    static Job needing(Job job, Job source) {
        Job.Builder step = job.toBuilder();
        step.getSpecBuilder().getDependenciesBuilder().addAfterOk(source.getUid());
        step.getSpecBuilder()
                .getGroupsBuilder(0)
                .addInputsBuilder()
                .setJob(source.getUid())
                .setName(source.getName());
        return step.build();
    }

    void applied(AppliedEntry entry) {
        for (Change change : entry.changes()) {
            if (change instanceof Change.JobFinished finished) {
                nodes.put(
                        finished.job().getUid(),
                        finished.tasks().stream()
                                .filter(task -> task.getState() == TaskState.TASK_STATE_SUCCEEDED)
                                .map(Task::getNode)
                                .toList());
            }
        }
    }

    @Override
    public String name() {
        return "files";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_STAGING_FAILED;
    }

    @Override
    public Preparation prepare(DesiredTask task) {
        for (JobInput input : task.getGroup().getInputsList()) {
            for (String node : nodes.getOrDefault(input.getJob(), List.of())) {
                if (world.machines().stream()
                        .noneMatch(machine -> machine.machine().equals(node) && machine.serving())) {
                    return new Preparation.Waiting("the results on " + node);
                }
                world.pool().ifPresent(pool -> pool.used(node));
                world.events().count("input-read");
            }
        }
        return Preparation.READY;
    }
}

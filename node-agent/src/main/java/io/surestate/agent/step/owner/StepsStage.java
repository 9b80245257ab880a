package io.surestate.agent.step.owner;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.Peers;
import io.surestate.agent.stage.Preparation;
import io.surestate.agent.stage.RecoveredTask;
import io.surestate.agent.stage.Release;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.BatchSupervisor;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.GangNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the agent the owner of the steps of each batch task, from before its start until its end. */
public final class StepsStage implements TaskStage {
    private static final Logger LOG = LoggerFactory.getLogger(StepsStage.class);

    private final StepServer server;
    private final Path tasksDir;
    private final Executor workers;
    private final Set<String> unreleased = ConcurrentHashMap.newKeySet();

    public StepsStage(StepServer server, Path tasksDir, Executor workers) {
        this.server = server;
        this.tasksDir = tasksDir;
        this.workers = workers;
    }

    @Override
    public String name() {
        return "steps";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_LAUNCH_FAILED;
    }

    @Override
    public List<RecoveredTask> recover(List<KnownTask> launched) {
        for (KnownTask task : launched) {
            unreleased.add(task.allocationId());
            try {
                server.recover(new TaskDirectory(tasksDir.resolve(task.allocationId())));
            } catch (IOException | IllegalArgumentException damaged) {
                LOG.warn("Allocation {} can start no further steps: {}", task.allocationId(), damaged.toString());
            }
        }
        return List.of();
    }

    @Override
    public Preparation prepare(DesiredTask task) {
        if (BatchSupervisor.runs(task.getGroup())) {
            unreleased.add(task.getAllocation().getId());
        }
        return Preparation.READY;
    }

    @Override
    public void prestart(Launch launch) throws IOException {
        if (BatchSupervisor.runs(launch.task().getGroup())) {
            server.add(
                    new TaskDirectory(tasksDir.resolve(launch.allocationId())),
                    launch.task().getGang().getNodesList().stream()
                            .map(GangNode::getName)
                            .toList());
            if (!unreleased.contains(launch.allocationId())) {
                server.remove(launch.allocationId());
            }
        }
    }

    /** The final report does not wait, since the steps hold nothing that another task could need. */
    @Override
    public Release release(KnownTask ended, Peers peers) {
        if (unreleased.remove(ended.allocationId())) {
            workers.execute(() -> {
                try {
                    server.remove(ended.allocationId());
                } catch (IOException failed) {
                    LOG.debug("Files of steps are left to retention: {}", failed.toString());
                }
            });
        }
        return Release.done(ended);
    }
}

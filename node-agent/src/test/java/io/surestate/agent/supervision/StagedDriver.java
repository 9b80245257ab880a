package io.surestate.agent.supervision;

import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.proc.ProcessScans;
import io.surestate.agent.secret.SecretStore;
import io.surestate.agent.secret.SecretsStage;
import io.surestate.agent.stage.Prestart;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.agent.stage.TaskStage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** A process driver behind the secrets stage and any others, as the agent has it. */
record StagedDriver(ProcessDriver driver, TaskRunner runner) {
    static StagedDriver start(
            DriverSettings settings, ProcessScans scans, ProcessDriver.Workers workers, TaskStage... more) {
        List<TaskStage> stages = new ArrayList<>(List.of(more));
        stages.add(new SecretsStage(new SecretStore(settings.nodeId()), Runnable::run));
        ProcessDriver driver =
                new ProcessDriver(settings, scans, workers, UnaryOperator.identity(), Prestart.of(stages));
        TaskRunner runner = new TaskRunner(driver, stages);
        try {
            runner.recover();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new StagedDriver(driver, runner);
    }
}

package io.surestate.agent.output;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskDriver;
import java.util.Set;
import java.util.stream.Collectors;

/** The tasks that may still write output. The agent thread refreshes it, and any thread reads it. */
public final class RunningTasks {
    private final TaskDriver driver;
    private volatile Set<String> allocationIds = Set.of();

    public RunningTasks(TaskDriver driver) {
        this.driver = driver;
    }

    public void refresh() {
        allocationIds = driver.tasks().stream()
                .filter(task -> !task.ended())
                .map(KnownTask::allocationId)
                .collect(Collectors.toSet());
    }

    public boolean contains(String allocationId) {
        return allocationIds.contains(allocationId);
    }
}

package io.surestate.agent.usage;

import io.surestate.agent.launch.TaskDirectory;
import io.surestate.api.BatchSupervisor;
import io.surestate.api.StepLogFile;
import io.surestate.api.limits.StepLimits;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.JobSteps;
import io.surestate.api.v1.LiveUsage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The steps that srun has started from the tasks of this node. They travel with usage, and so cost no log entry. Thread-safe. */
final class StepRecords {
    private final Path tasksDir;
    /** By allocation. */
    private final Map<String, StepLogFile> logs = new ConcurrentHashMap<>();

    StepRecords(Path tasksDir) {
        this.tasksDir = tasksDir;
    }

    /** Empty unless the task is of a job of sbatch. */
    Optional<StepLogFile> follow(DesiredTask task) {
        return Optional.of(task.getAllocation().getId())
                .filter(id -> BatchSupervisor.runs(task.getGroup()))
                .map(id -> logs.computeIfAbsent(
                        id, absent -> new StepLogFile(new TaskDirectory(tasksDir.resolve(id)).work())));
    }

    void retain(Set<String> allocationIds) {
        logs.keySet().retainAll(allocationIds);
    }

    /** Adds the records of the followed tasks. Beyond the size that a heartbeat allows them, a task reports only their number. */
    List<LiveUsage> addTo(List<LiveUsage> samples) {
        List<LiveUsage> all = new ArrayList<>();
        long bytes = 0;
        for (LiveUsage sample : samples) {
            StepLogFile log = logs.get(sample.getAllocationId());
            JobSteps steps = log == null ? JobSteps.getDefaultInstance() : log.records();
            bytes += steps.getSerializedSize();
            JobSteps sent = bytes > StepLimits.MESSAGE_BYTES_MAX
                    ? steps.toBuilder().clearSteps().build()
                    : steps;
            all.add(
                    steps.getTotal() == 0
                            ? sample
                            : sample.toBuilder().setSteps(sent).build());
        }
        return List.copyOf(all);
    }
}

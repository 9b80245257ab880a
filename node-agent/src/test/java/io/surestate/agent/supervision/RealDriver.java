package io.surestate.agent.supervision;

import io.surestate.agent.driver.TaskDriver;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.LaunchRecord;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.proc.ProcessScans;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** A driver over real processes in a directory, as one agent after the other has it. After {@link #close} none of them is left. */
final class RealDriver implements AutoCloseable {
    private final Path root;
    private final String nodeId = UUID.randomUUID().toString();
    private final ProcessScans scans = new ProcessScans(RealProcesses.TABLE, System::nanoTime);
    private final BiFunction<String, String, DriverSettings> settings;
    private StagedDriver staged;

    RealDriver(Path root) {
        this(root, (node, incarnation) -> RealProcesses.settings(root, node, incarnation));
    }

    /** @param settings by node id and incarnation */
    RealDriver(Path root, BiFunction<String, String, DriverSettings> settings) {
        this.settings = settings;
        this.root = root;
        this.staged =
                start("one", new ProcessDriver.Workers(Runnable::run, Runnable::run, Runnable::run, Runnable::run));
    }

    private StagedDriver start(String incarnation, ProcessDriver.Workers workers) {
        return StagedDriver.start(settings.apply(nodeId, incarnation), scans, workers);
    }

    /** The agent ends, and another one starts. */
    void restart(String incarnation) {
        restart(incarnation, new ProcessDriver.Workers(Runnable::run, Runnable::run, Runnable::run, Runnable::run));
    }

    void restart(String incarnation, ProcessDriver.Workers workers) {
        driver().close();
        staged = start(incarnation, workers);
    }

    /** As {@link #restart(String)}, with a further stage. */
    void restart(String incarnation, TaskStage stage) {
        driver().close();
        staged = StagedDriver.start(
                settings.apply(nodeId, incarnation),
                scans,
                new ProcessDriver.Workers(Runnable::run, Runnable::run, Runnable::run, Runnable::run),
                stage);
    }

    ProcessDriver driver() {
        return staged.driver();
    }

    TaskRunner runner() {
        return staged.runner();
    }

    String nodeId() {
        return nodeId;
    }

    /** Polls until it holds. */
    void await(Predicate<TaskDriver> condition) {
        RealProcesses.await("a state of the driver", () -> {
            runner().poll(RealProcesses.nowMillis());
            return condition.test(driver());
        });
    }

    void awaitState(String allocationId, TaskState state) {
        await(ignored -> report(allocationId).getState() == state);
    }

    TaskReport report(String allocationId) {
        return driver().tasks().stream()
                .filter(task -> task.allocationId().equals(allocationId))
                .findFirst()
                .orElseThrow()
                .report();
    }

    /** What the launcher of the first agent wrote down. */
    LaunchRecord record(String allocationId) {
        try {
            return LaunchRecord.read(new TaskDirectory(root.resolve("tasks/" + allocationId)).claim("one"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The first part of it. */
    String output(String allocationId, String name) {
        try {
            Path part = root.resolve("tasks/" + allocationId + "/out/" + name + ".000000000");
            return Files.exists(part) ? Files.readString(part) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Those whose command line names the directory: spawner and launchers. */
    List<ProcessHandle> processes() {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").contains(root.toString()))
                .toList();
    }

    @Override
    public void close() {
        await(d -> d.tasks().stream().noneMatch(task -> task.report().getState() == TaskState.TASK_STATE_STARTING));
        driver().tasks().forEach(task -> driver().stop(task.allocationId(), 0));
        await(d -> d.tasks().stream().allMatch(task -> task.ended()));
        driver().close();
        // Launchers still write into the directory that is about to be removed.
        RealProcesses.await("no process left", () -> processes().isEmpty());
    }
}

package io.surestate.agent.progress;

import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.progress.GrowingFiles.Growth;
import io.surestate.agent.progress.GrowingFiles.Source;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.DesiredTask;
import io.surestate.daemon.LinearPattern;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells whether what a task prints is progress. Output that cannot be judged is, since a false restart costs more than a late one.
 * Not thread-safe; may block.
 */
final class OutputSigns {
    /** One sample reads at most so much of a task. */
    private static final long BYTES_MAX = 1 << 20;

    private static final long MATCHING_STEPS_MAX = 16 << 20;

    private final TaskDirectory directory;
    private final Optional<LinearPattern> pattern;
    private final long bytesMax;
    private final GrowingFiles outputs = new GrowingFiles();

    private long mark;

    OutputSigns(TaskDirectory directory, DesiredTask task) {
        this.directory = directory;
        this.pattern = compile(task.getStallPattern());
        // Where a stall is only reported, it is enough that a file grows.
        this.bytesMax = task.getEndsOnStall()
                ? Math.min(
                        BYTES_MAX,
                        MATCHING_STEPS_MAX / pattern.map(one -> one.cost()).orElse(1))
                : 0;
    }

    private static Optional<LinearPattern> compile(String expression) {
        try {
            return expression.isEmpty() ? Optional.empty() : Optional.of(LinearPattern.compile(expression));
        } catch (IllegalArgumentException ofNewerServer) {
            return Optional.empty();
        }
    }

    boolean hasPattern() {
        return pattern.isPresent();
    }

    long bytesMax() {
        return bytesMax;
    }

    /** Returns whether the task's own streams or its steps have shown progress since the call before. */
    boolean printed() {
        String[] parts = directory.output().toFile().list((parent, name) -> name.startsWith("std"));
        Stream<Path> streams = Stream.of(parts == null ? new String[0] : parts).map(directory.output()::resolve);
        Growth growth = outputs.read(sources(Stream.concat(streams, stepCopies())), bytesMax);
        long before = mark;
        mark = FileSigns.of(directory.stepOutputMark());
        return isProgress(growth) || mark != before;
    }

    boolean isProgress(Growth growth) {
        return growth.unread()
                || growth.texts().stream()
                        .flatMap(String::lines)
                        .anyMatch(line -> pattern.isEmpty() || pattern.get().occursIn(line));
    }

    private Stream<Path> stepCopies() {
        return Stream.of(StepProtocol.OLDER_COPY_SUFFIX, "")
                .map(older -> directory.watchFile(StepProtocol.STEP_OUTPUT_SUFFIX + older));
    }

    private static List<Source> sources(Stream<Path> files) {
        return files.flatMap(file -> Source.at(file).stream()).toList();
    }
}

package io.surestate.agent.progress;

import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.progress.GrowingFiles.Growth;
import io.surestate.agent.progress.GrowingFiles.Source;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.DesiredTask;
import io.surestate.daemon.LinearPattern;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells whether what a task prints is progress. Output that cannot be judged is, since a false restart costs more than a late one.
 * Not thread-safe; may block.
 */
final class OutputSigns {
    /** Of one look at a task. */
    private static final long BYTES_MAX = 1 << 20;

    private static final long MATCHING_STEPS_MAX = 16 << 20;
    private static final int OWN_LINES_MAX = 8_192;

    /** Of {@code srun --label}. */
    private static final Pattern LABEL = Pattern.compile("^ *[0-9]+: ");

    private static final Pattern OWN_MESSAGE = Pattern.compile("(srun|salloc|sbatch|ssctl|surestate): ");

    private final TaskDirectory directory;
    private final Optional<LinearPattern> pattern;
    private final long bytesMax;
    private final GrowingFiles outputs = new GrowingFiles();
    private final GrowingFiles commands = new GrowingFiles();

    /** The hashes of the lines that Surestate's commands have printed in the task, the oldest first. */
    private final Set<Integer> ownLines = new LinkedHashSet<>();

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

    /** Whether the task's own streams or its steps have shown progress since the call before. */
    boolean printed() {
        String[] parts = directory.output().toFile().list((parent, name) -> name.startsWith("std"));
        Stream<Path> streams = Stream.of(parts == null ? new String[0] : parts).map(directory.output()::resolve);
        Growth growth =
                outputs.read(sources(Stream.concat(streams, copies(StepProtocol.STEP_OUTPUT_SUFFIX))), bytesMax);
        long before = mark;
        mark = FileSigns.of(directory.stepOutputMark());
        return isProgress(growth) || mark != before;
    }

    /** A command writes its copy first, so that is read last. */
    boolean isProgress(Growth growth) {
        if (!growth.texts().isEmpty()) {
            readOwnLines();
        }
        return growth.unread()
                || growth.texts().stream()
                        .flatMap(String::lines)
                        .anyMatch(line -> !isOwn(line)
                                && (pattern.isEmpty() || pattern.get().occursIn(line)));
    }

    private boolean isOwn(String line) {
        String unlabelled = LABEL.matcher(line).replaceFirst("");
        return ownLines.contains(line.hashCode())
                || ownLines.contains(unlabelled.hashCode())
                || OWN_MESSAGE.matcher(unlabelled).lookingAt();
    }

    private void readOwnLines() {
        commands.read(sources(copies(StepProtocol.COMMAND_OUTPUT_SUFFIX)), 2 * BYTES_MAX).texts().stream()
                .flatMap(String::lines)
                .forEach(line -> {
                    ownLines.remove(line.hashCode());
                    ownLines.add(line.hashCode());
                    if (ownLines.size() > OWN_LINES_MAX) {
                        ownLines.remove(ownLines.iterator().next());
                    }
                });
    }

    /** Returns a number that changes when one of Surestate's commands starts or prints in the task. */
    long commandSign() {
        return FileSigns.of(directory.watchFile(StepProtocol.COMMAND_OUTPUT_SUFFIX))
                + FileSigns.of(directory.work().resolve(StepProtocol.STEP_LOG_FILE));
    }

    private Stream<Path> copies(String suffix) {
        return Stream.of(suffix + StepProtocol.OLDER_COPY_SUFFIX, suffix).map(directory::watchFile);
    }

    private static List<Source> sources(Stream<Path> files) {
        return files.flatMap(file -> Source.at(file).stream()).toList();
    }
}

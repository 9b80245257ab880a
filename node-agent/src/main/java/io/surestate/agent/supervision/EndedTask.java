package io.surestate.agent.supervision;

import io.surestate.agent.environment.HostFiles;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.host.MountCleanup;
import io.surestate.agent.launch.Journal;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What stays on disk of an ended task: its logs, and its working directory unless that is empty. */
record EndedTask(TaskDirectory directory, Instant ended, long logBytes, long fileBytes) {
    private static final Program.Bounds DU_BOUNDS = Program.Bounds.ofSystem(Duration.ofMinutes(10));
    private static final Pattern SIZE = Pattern.compile("[0-9]{1,18}");
    private static final int SIZE_DIGITS_MAX = 18;

    /** Deletes all else but a corrupt journal; can be repeated. Empty if the directory must stay, for that journal or a live task. */
    static Optional<EndedTask> of(TaskDirectory directory) throws IOException {
        List<Path> entries = list(directory.path());
        if (entries.contains(directory.journal())
                || !(entries.contains(directory.endedMark()) || entries.equals(List.of(directory.output())))) {
            return Optional.empty();
        }
        boolean damaged = false;
        for (Path entry : entries) {
            if (entry.toString().endsWith(Journal.CORRUPT)) {
                damaged = true;
            } else if (!List.of(directory.output(), directory.work(), directory.endedMark())
                    .contains(entry)) {
                DurableFiles.removeTree(entry);
            }
        }
        long fileBytes = entries.contains(directory.endedMark()) ? keepFiles(directory) : 0;
        long logBytes = 0;
        for (Path part : entries.contains(directory.output()) ? list(directory.output()) : List.<Path>of()) {
            logBytes += Files.size(part);
        }
        Instant ended = Files.getLastModifiedTime(directory.path()).toInstant();
        return damaged ? Optional.empty() : Optional.of(new EndedTask(directory, ended, logBytes, fileBytes));
    }

    /** Measures the working directory once, and notes the size in the end mark. */
    private static long keepFiles(TaskDirectory directory) throws IOException {
        Path mark = directory.endedMark();
        if (Files.size(mark) > SIZE_DIGITS_MAX) {
            // It was the journal, with the task's variables.
            Files.write(mark, new byte[0]);
        }
        if (!Files.isDirectory(directory.work(), LinkOption.NOFOLLOW_LINKS)) {
            return 0;
        }
        String noted = Files.readString(mark, StandardCharsets.ISO_8859_1);
        if (SIZE.matcher(noted).matches()) {
            return Long.parseLong(noted);
        }
        HostFiles.remove(directory.work());
        if (directory.work().toFile().delete()) {
            return 0;
        }
        MountCleanup.release(directory.work());
        long bytes = diskUsage(directory.work());
        try {
            Files.writeString(mark, Long.toString(bytes));
        } catch (IOException diskFull) {
            // The next agent measures again.
        }
        return bytes;
    }

    /** By du, which follows no link at any depth. What it cannot measure exceeds every limit. */
    private static long diskUsage(Path directory) {
        Program.Result result = new Program("du", DU_BOUNDS).run(List.of("-sxB1", "--", directory.toString()));
        Program.Result printed = result instanceof Program.Failed failed ? failed.printed() : result;
        Matcher size = SIZE.matcher(printed instanceof Program.Output output ? output.text() : "");
        return size.lookingAt() ? Math.max(1, Long.parseLong(size.group())) : Long.MAX_VALUE;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    /** Deletes the working directory; the logs keep their age. */
    void deleteFiles() throws IOException {
        DurableFiles.removeTree(directory.work());
        Files.setLastModifiedTime(directory.path(), FileTime.from(ended));
    }

    /** Deletes the logs but keeps their directory, which tells readers that there were some. */
    void deleteLogs() throws IOException {
        for (Path part : list(directory.output())) {
            Files.delete(part);
        }
    }

    void delete() throws IOException {
        // First and apart, as it may belong to another account.
        DurableFiles.removeTree(directory.work());
        Files.deleteIfExists(directory.endedMark());
        DurableFiles.removeTree(directory.path());
    }
}

package io.surestate.agent.launch;

import io.surestate.agent.proc.ProcessId;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The progress of a launch, as recorded on disk line by line.
 *
 * @param launcher who waits for the task and copies its outputs, before and after which it does so for others
 * @param leader the task's program, which leads its session; named just before it becomes that
 * @param exit how the program ended
 * @param copied whether its outputs are complete; the launcher has nothing to do with it any more
 * @param error why the launcher could not confine the task; empty = no such failure
 * @param inSubmitDirectory whether the task started there
 * @param cpuMillis of the ended program and the processes that it waited for; 0 = unknown
 * @param unwritten is {@code stdout} or {@code stderr} if the file of that stream refused a write
 * @param duringShutdown whether the machine was shutting down when the program ended
 * @param copiers write its output files
 */
public record LaunchRecord(
        Optional<ProcessId> launcher,
        Optional<ProcessId> leader,
        Optional<Exit> exit,
        boolean copied,
        String error,
        boolean inSubmitDirectory,
        long cpuMillis,
        Optional<String> unwritten,
        boolean duringShutdown,
        List<ProcessId> copiers) {
    public static final LaunchRecord NONE = new LaunchRecord(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false,
            "",
            false,
            0,
            Optional.empty(),
            false,
            List.of());

    /** Reads the claim that a launcher won; nothing is known from one that nobody or an agent won. */
    public static LaunchRecord read(Path claim) throws IOException {
        String text;
        try {
            if (Files.isDirectory(claim)) {
                return NONE;
            }
            text = Files.readString(claim, StandardCharsets.US_ASCII);
        } catch (NoSuchFileException e) {
            return NONE;
        }
        String whole = text.substring(0, text.lastIndexOf('\n') + 1);
        return new LaunchRecord(
                line(whole, "launcher ").flatMap(ProcessId::parse),
                line(whole, "leader ").flatMap(ProcessId::parse),
                line(whole, "exit ").flatMap(Exit::parse),
                line(whole, "copied").isPresent(),
                line(whole, "error ").map(LaunchRecord::decode).orElse(""),
                line(whole, "submit-directory").isPresent(),
                line(whole, "cpu ")
                        .filter(millis -> millis.matches("[0-9]{1,18}"))
                        .map(Long::valueOf)
                        .orElse(0L),
                line(whole, "unwritten "),
                line(whole, "shutdown").isPresent(),
                Stream.of("stdout-copier ", "stderr-copier ")
                        .flatMap(role -> line(whole, role).flatMap(ProcessId::parse).stream())
                        .toList());
    }

    /** Its launcher, while that is busy with it. */
    public Optional<ProcessId> busyLauncher() {
        return copied ? Optional.empty() : launcher;
    }

    /** The claim in this directory that a launcher won; there is one at most. */
    public static Optional<Path> find(TaskDirectory directory) throws IOException {
        try (DirectoryStream<Path> claims = Files.newDirectoryStream(directory.path(), "claim-*")) {
            for (Path claim : claims) {
                if (Files.isRegularFile(claim)) {
                    return Optional.of(claim);
                }
            }
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        return Optional.empty();
    }

    private static Optional<String> line(String text, String kind) {
        return text.lines()
                .filter(line -> line.startsWith(kind))
                .map(line -> line.substring(kind.length()))
                .findFirst();
    }

    private static String decode(String error) {
        try {
            return URLDecoder.decode(error, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException fromOlderLauncher) {
            return error;
        }
    }
}

package io.surestate.bench.compare;

import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.server.replication.disk.Directories;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Processes of a peer system with their temporary directory, which is deleted with them. */
final class PeerProcesses implements AutoCloseable {
    private static final Duration START_MAX = Duration.ofMinutes(3);

    private final Path directory = Files.createTempDirectory("surestate-peer");
    private final Map<Path, Process> byLog = new LinkedHashMap<>();

    PeerProcesses() throws IOException {}

    /** Whether the program is on the PATH. */
    static boolean isInstalled(String program) {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    void start(String... command) throws IOException {
        Path log = file(command[0] + "-" + byLog.size() + ".log");
        byLog.put(
                log,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start());
    }

    /** In the order of their starts. */
    List<ProcessHandle> handles() {
        return byLog.values().stream().map(Process::toHandle).toList();
    }

    /** Polls until the condition holds; an exception counts as not yet. */
    void await(String what, Callable<Boolean> condition) {
        try {
            Awaitility.await()
                    .atMost(START_MAX)
                    .ignoreExceptions()
                    .until(() -> exited().isPresent() || condition.call());
        } catch (ConditionTimeoutException late) {
            throw new BenchmarkFailed(what + ": not within " + START_MAX.toMinutes() + " minutes", late);
        }
        exited().ifPresent(log -> {
            throw new BenchmarkFailed(what + ": a process exited: " + lastLine(log));
        });
    }

    private Optional<Path> exited() {
        return byLog.entrySet().stream()
                .filter(one -> !one.getValue().isAlive())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static String lastLine(Path log) {
        try {
            return Files.readAllLines(log).stream().reduce("no output", (earlier, later) -> later);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public void close() throws IOException {
        byLog.values().forEach(process -> process.destroyForcibly().onExit().join());
        Directories.delete(directory);
    }
}

package io.surestate.command.exec;

import io.surestate.api.v1.Job;
import io.surestate.command.CliContext;
import io.surestate.command.connect.Connection;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Cancels a job if this process is killed while it waits for the job, which no shutdown hook can do after SIGKILL. A shell
 * waits on a pipe from this process, and runs {@code ssctl job cancel} if the pipe closes without a line.
 */
public final class AllocationWatchdog {
    private static final String SCRIPT = "trap '' HUP INT TERM; read -r line || exec \"$@\"";
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private AllocationWatchdog() {}

    public static <T> T guard(CliContext context, Connection connection, Job job, Supplier<T> wait) {
        Optional<Process> shell = start(context, connection, job);
        try {
            return wait.get();
        } finally {
            shell.ifPresent(AllocationWatchdog::dismiss);
        }
    }

    private static Optional<Process> start(CliContext context, Connection connection, Job job) {
        // In a session of its own, it outlives a kill of the whole process group.
        List<String> words = new ArrayList<>(Files.isExecutable(SETSID) ? List.of(SETSID.toString()) : List.of());
        words.addAll(List.of("/bin/sh", "-c", SCRIPT, "surestate-allocation-watchdog"));
        words.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "io.surestate.cli.SsctlMain"));
        words.addAll(connection.arguments());
        words.addAll(List.of("job", "cancel", job.getUid(), "--tenant", job.getTenant()));
        words.addAll(List.of("--reason", "the command that waited for it was killed"));
        ProcessBuilder builder = new ProcessBuilder(words)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().putAll(context.environment());
        try {
            return Optional.of(builder.start());
        } catch (IOException failed) {
            context.err().println("warning: the job stays queued if this command is killed: " + failed.getMessage());
            return Optional.empty();
        }
    }

    private static void dismiss(Process shell) {
        try (OutputStream pipe = shell.getOutputStream()) {
            pipe.write('\n');
        } catch (IOException gone) {
            // The shell has ended already, so it cancels nothing.
        }
    }
}

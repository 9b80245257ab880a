package io.surestate.dist;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs commands in a directory, as somebody in front of a terminal would. */
final class Shell {
    private static final Path SOURCE = Path.of(System.getProperty("surestate.source", ".."));

    private final Path directory;
    private final Map<String, String> environment;

    /** In the source directory. */
    Shell(Map<String, String> environment) {
        this(SOURCE, environment);
    }

    Shell(Path directory, Map<String, String> environment) {
        this.directory = directory;
        this.environment = environment;
    }

    /** What a command printed, both streams together, and its exit code. */
    record Result(int exit, String output) {}

    /** A command in the background with its output in a file. */
    record Running(Process process, Path output) {
        String text() {
            try {
                return Files.readString(output, StandardCharsets.UTF_8);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }
    }

    static Path source() {
        return SOURCE;
    }

    /** The command that runs a script in a shell of its own. */
    static String bash(String script) {
        return "bash -c '" + script.replace("'", "'\\''") + "'";
    }

    Result run(String command, long secondsMax) {
        Running running = start(command);
        try {
            if (!running.process.waitFor(secondsMax, TimeUnit.SECONDS)) {
                running.process.descendants().forEach(ProcessHandle::destroyForcibly);
                running.process.destroyForcibly();
                throw new AssertionError(command + ": still running after " + secondsMax + " s:\n" + running.text());
            }
            return new Result(running.process.exitValue(), running.text());
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(hurried);
        }
    }

    Running start(String command) {
        try {
            Path output = Files.createTempFile("surestate-shell", ".txt");
            output.toFile().deleteOnExit();
            // A build under nohup or in the background ignores signals, and so would all that it starts.
            ProcessBuilder builder = new ProcessBuilder(
                            List.of("env", "--default-signal", "bash", "-c", "exec " + command))
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile());
            // A resident process would outlive the test.
            builder.environment().put("SSCTL_RESIDENT", "0");
            builder.environment().putAll(environment);
            return new Running(builder.start(), output);
        } catch (IOException cannotRun) {
            throw new UncheckedIOException(cannotRun);
        }
    }
}

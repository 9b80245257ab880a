package io.surestate.daemon;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Runs an external program with a timeout, bounded output and a minimal environment. On timeout its process group is
 * killed; no new run starts while a process of the last one survives. Not thread-safe.
 */
public final class Program {
    private static final long WAIT_MILLIS = 20;
    private static final long KILL_MILLIS_MAX = 1_000;
    private static final int ERROR_BYTES_MAX = 64 << 10;
    private static final int SAID_CHARS_MAX = 200;
    private static final double MILLIS_PER_SECOND = 1_000;

    private final String name;
    private final Bounds bounds;
    private final Map<String, String> environment;
    private List<ProcessHandle> stuck = List.of();

    /**
     * Search path and limits.
     *
     * @param searchPath directories, separated by colons
     * @param timeLimit of one run
     * @param bytesMax of its output
     */
    public record Bounds(String searchPath, Duration timeLimit, int bytesMax) {
        private static final String SYSTEM = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
        private static final int BYTES_MAX = 64 << 10;

        /** Defaults for a system utility with little output. */
        public static Bounds ofSystem(Duration timeLimit) {
            return new Bounds(SYSTEM, timeLimit, BYTES_MAX);
        }
    }

    /** The result of a run. */
    public sealed interface Result {}

    /** Success, with standard output and the tail of standard error. */
    public record Output(String text, String errors) implements Result {
        public Output(String text) {
            this(text, "");
        }
    }

    /** There is no such program. */
    public record Missing() implements Result {}

    /** Failure; the reason names the program. The output is empty unless it exited by itself. */
    public record Failed(String reason, Output printed, boolean timedOut) implements Result {
        public Failed(String reason) {
            this(reason, new Output(""), false);
        }
    }

    /** @param name to be looked for in the search path, or a path */
    public Program(String name, Bounds bounds) {
        this(name, bounds, Map.of());
    }

    /**
     * As above, with variables of its own.
     *
     * @param environment beside {@code PATH} and {@code LC_ALL}
     */
    public Program(String name, Bounds bounds, Map<String, String> environment) {
        this.name = name;
        this.bounds = bounds;
        this.environment = Map.copyOf(environment);
    }

    /**
     * Runs the program for its side effect.
     *
     * @throws IOException if it fails
     */
    public void execute(List<String> arguments) throws IOException {
        Result result = run(arguments);
        if (result instanceof Failed failed) {
            throw new IOException(failed.reason());
        }
        if (result instanceof Missing) {
            throw new IOException(name + ": no such program (expected: one in " + bounds.searchPath() + ")");
        }
    }

    /** Runs it and waits for its end. */
    public Result run(List<String> arguments) {
        return runThrough(List.of(), arguments);
    }

    /** Runs it as the argument of another command, such as {@code setpriv}. */
    public Result runThrough(List<String> wrapper, List<String> arguments) {
        Optional<Path> file = find();
        if (file.isEmpty()) {
            return new Missing();
        }
        String what = String.join(" ", shown(arguments));
        stuck = stuck.stream().filter(ProcessHandle::isAlive).toList();
        if (!stuck.isEmpty()) {
            return new Failed(what + ": an earlier run hangs and cannot be killed, pid "
                    + stuck.get(0).pid());
        }
        try {
            Process process = start(wrapper, file.get(), arguments);
            try (InputStream out = process.getInputStream();
                    InputStream err = process.getErrorStream()) {
                return await(process, out, err, what);
            }
        } catch (IOException e) {
            return new Failed(what + ": cannot be run: " + e.getMessage());
        }
    }

    private List<String> shown(List<String> arguments) {
        List<String> words = new ArrayList<>();
        words.add(name);
        arguments.stream().limit(3).forEach(words::add);
        return words;
    }

    Optional<Path> find() {
        if (name.contains("/")) {
            return Optional.of(Path.of(name)).filter(Files::isExecutable);
        }
        return List.of(bounds.searchPath().split(":", -1)).stream()
                .filter(directory -> directory.startsWith("/"))
                .map(directory -> Path.of(directory, name))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    /** Starts it in its own process group, which {@code timeout} kills even if this process has exited. */
    private Process start(List<String> wrapper, Path file, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "timeout",
                "--signal=KILL",
                String.format(Locale.ROOT, "%.3f", bounds.timeLimit().toMillis() / MILLIS_PER_SECOND)));
        command.addAll(wrapper);
        command.add(file.toString());
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(ProcessBuilder.Redirect.from(new java.io.File("/dev/null")))
                .directory(new java.io.File("/"));
        builder.environment().clear();
        builder.environment().putAll(environment);
        builder.environment().put("PATH", bounds.searchPath());
        builder.environment().put("LC_ALL", "C");
        return builder.start();
    }

    private Result await(Process process, InputStream out, InputStream err, String what) throws IOException {
        byte[] errors = new byte[0];
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        List<ProcessHandle> tree = List.of();
        long millisLeft = bounds.timeLimit().toMillis() + KILL_MILLIS_MAX;
        // List descendants once, shortly before the timeout: it scans all processes.
        long millisOverdue = bounds.timeLimit().toMillis() / 4 + KILL_MILLIS_MAX;
        try {
            while (true) {
                long waitMillis = out.available() > 0 || err.available() > 0 ? 0 : WAIT_MILLIS;
                boolean ended = process.waitFor(waitMillis, TimeUnit.MILLISECONDS);
                millisLeft -= waitMillis;
                errors = tail(errors, err.readNBytes(err.available()));
                read.write(out.readNBytes(Math.min(out.available(), bounds.bytesMax() + 1 - read.size())));
                if (read.size() > bounds.bytesMax()) {
                    kill(process);
                    return new Failed(what + ": more than " + bounds.bytesMax() + " bytes of output");
                }
                if (ended && out.available() == 0) {
                    Output printed = new Output(
                            read.toString(StandardCharsets.UTF_8), new String(errors, StandardCharsets.UTF_8));
                    return ended(process.exitValue(), printed, what, tree);
                }
                if (millisLeft <= 0) {
                    kill(process);
                    return hung(what, tree);
                }
                if (tree.isEmpty() && millisLeft <= millisOverdue) {
                    tree = Descendants.of(process);
                }
            }
        } catch (InterruptedException e) {
            kill(process);
            Thread.currentThread().interrupt();
            return new Failed(what + ": interrupted");
        }
    }

    private static byte[] tail(byte[] before, byte[] more) {
        byte[] all = Arrays.copyOf(before, before.length + more.length);
        System.arraycopy(more, 0, all, before.length, more.length);
        return Arrays.copyOfRange(all, Math.max(0, all.length - ERROR_BYTES_MAX), all.length);
    }

    private Result ended(int code, Output printed, String what, List<ProcessHandle> tree) {
        if (code == 0) {
            return printed;
        }
        // timeout signals its whole process group, including itself.
        return code == 137 || code == 124
                ? hung(what, tree)
                : new Failed(
                        what + ": exit code " + code + said(printed.text() + "\n" + printed.errors()), printed, false);
    }

    private Result hung(String what, List<ProcessHandle> tree) {
        stuck = tree.stream().filter(ProcessHandle::isAlive).toList();
        return new Failed(what + ": timed out after " + bounds.timeLimit().toMillis() + " ms", new Output(""), true);
    }

    private static void kill(Process process) {
        Descendants.of(process).forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }

    /** The last line. */
    private static String said(String text) {
        String last = text.strip().lines().reduce("", (before, line) -> line).strip();
        String plain = last.replaceAll("\\p{Cntrl}", " ");
        return plain.isEmpty() ? "" : ": " + plain.substring(0, Math.min(SAID_CHARS_MAX, plain.length()));
    }
}

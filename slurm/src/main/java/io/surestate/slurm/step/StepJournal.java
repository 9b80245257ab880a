package io.surestate.slurm.step;

import io.surestate.api.StepProtocol;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the identity of a step on the node of its srun: its number, its directory, and its lines in the
 * {@link io.surestate.api.StepLog}. The agent's {@code Step::Mode::Lead} does the same. Thread-safe.
 */
final class StepJournal {
    /** This file repeats the lines of the control file that have reached the other nodes. */
    static final String RELAYED_FILE = "relayed";

    private static final String PIDS_FILE = "pids";
    private static final String TERMINAL_FILE = "terminal";

    private final JobAllocation job;
    private final InstantSource time;
    private final int number;
    private final String id;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean aborted;

    StepJournal(JobAllocation job, int number, String id, InstantSource time) {
        this.job = job;
        this.time = time;
        this.number = number;
        this.id = id;
    }

    /** Names its directory on each node. */
    String id() {
        return id;
    }

    Path file(String name) {
        return job.stepDirectory(id).resolve(name);
    }

    boolean isRunning() {
        return Files.exists(file(StepProtocol.RUNNING_FILE));
    }

    void start(String record) throws IOException {
        Files.createDirectories(job.stepDirectory(id));
        append(file(StepProtocol.RUNNING_FILE), "");
        log("start", record);
    }

    /** Tells the agent that the step may have left processes on its nodes, although it was not cancelled. */
    void abort() {
        log("abort");
        aborted = true;
    }

    boolean isAborted() {
        return aborted;
    }

    /** The supervisor on this node deletes that file unless it is killed. */
    boolean hasSupervisorFile() {
        return Files.exists(Path.of(job.stepDirectory(id) + ".supervisor"));
    }

    /** Adds a request for the step's supervisors, as {@code surestate-step-control} does. */
    void request(String request) {
        if (!ended.get()) {
            append(file(StepProtocol.CONTROL_FILE), request + "\n");
        }
    }

    void cancel() {
        log("cancel");
    }

    /** Only the first call counts. It deletes the directory, unless a rank or a container still uses it. */
    void end(int exitCode) {
        if (ended.getAndSet(true)) {
            return;
        }
        log("end", exitCode);
        boolean unused = file(PIDS_FILE).toFile().length() == 0 || Files.exists(file(TERMINAL_FILE));
        Stream<String> rest = Stream.of(
                StepProtocol.CONTROL_FILE,
                StepProtocol.PLAN_FILE,
                StepProtocol.STOP_FILE,
                RELAYED_FILE,
                PIDS_FILE,
                TERMINAL_FILE);
        Stream.concat(Stream.of(StepProtocol.RUNNING_FILE), unused ? rest : Stream.empty())
                .map(name -> file(name).toFile())
                .forEach(File::delete);
        if (unused) {
            file("").toFile().delete();
        }
    }

    /** A step runs also if it cannot be recorded. */
    private void log(String kind, Object... values) {
        String line = Stream.concat(Stream.of(kind, number, time.instant().getEpochSecond()), Stream.of(values))
                .map(String::valueOf)
                .collect(Collectors.joining(" ", "", "\n"));
        try {
            append(job.state().resolveSibling(StepProtocol.STEP_LOG_FILE), line);
        } catch (UncheckedIOException full) {
            // The accounting lacks this line.
        }
    }

    private static void append(Path file, String text) {
        try {
            Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}

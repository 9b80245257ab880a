package io.surestate.bench.faults.inject;

import io.surestate.bench.faults.testbed.Shell;
import io.surestate.bench.faults.testbed.TextFiles;
import io.surestate.testkit.cluster.WallClock;
import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Signals to processes, and steps of their clocks. */
final class ProcessFaults {
    private static final int KILLED = 128 + 9;
    private static final List<Duration> STEPS =
            List.of(Duration.ofHours(1), Duration.ofHours(-1), Duration.ofDays(1), Duration.ofDays(-1));

    private ProcessFaults() {}

    /** SIGTERM to a server, as for an upgrade. */
    static Injection stop(Scene scene) {
        int code = scene.supervisor().stop(scene.target());
        return Injection.until(() -> Optional.of("exit code " + code).filter(text -> code >= 0), scene::restart);
    }

    /** SIGKILL to a server or agent, which stays down. */
    static Injection kill(Scene scene) {
        int code = scene.supervisor().kill(scene.target());
        return Injection.until(() -> Optional.of("exit code " + code).filter(text -> code == KILLED), scene::restart);
    }

    /** SIGKILL to a process that the product has to replace. */
    static Injection kill(ProcessHandle process) {
        boolean sent = process.destroyForcibly();
        return Injection.until(
                () -> Optional.of("process " + process.pid() + " is gone").filter(text -> sent && !process.isAlive()),
                () -> {});
    }

    static Injection freeze(ProcessHandle process) {
        signal("STOP", process);

        Optional<String> stopped = Optional.of("process " + process.pid() + " is stopped");
        return Injection.until(
                () -> stopped.filter(text -> threadStates(process).matches("T+")), () -> signal("CONT", process));
    }

    static Injection stepClock(Scene scene) {
        WallClock clock = scene.testbed().clock(scene.target());
        Duration step = scene.pick(STEPS);
        long before = clock.shiftedReads();
        clock.shift(step);
        return Injection.until(
                () -> Optional.of("read a clock that is off by " + step.toHours() + " h")
                        .filter(text -> clock.shiftedReads() > before),
                () -> clock.shift(Duration.ZERO));
    }

    static ProcessHandle watchdog(Scene scene) {
        String pid =
                TextFiles.read(scene.disk().directory().resolve("keeper/pid")).split(" ", 2)[0];
        return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    }

    static ProcessHandle task(Scene scene) {
        return scene.tasks().process(scene.target()).orElseThrow();
    }

    /** Throws if the task has lost its launcher to an earlier fault. */
    static ProcessHandle launcher(Scene scene) {
        return task(scene).parent().filter(parent -> parent.pid() != 1).orElseThrow();
    }

    /** Does nothing if the process has ended. */
    static void signal(String signal, ProcessHandle process) {
        if (process.isAlive()) {
            Shell.run("sh", "-c", "kill -$0 $1 || true", signal, process.pid());
        }
    }

    /** Of the process' threads, as letters of ps. */
    static String threadStates(ProcessHandle process) {
        File[] threads = new File("/proc/" + process.pid() + "/task").listFiles();
        return Stream.of(threads == null ? new File[0] : threads)
                .map(thread -> TextFiles.read(thread.toPath().resolve("stat")))
                .filter(stat -> !stat.isEmpty())
                .map(stat -> stat.substring(stat.lastIndexOf(')') + 2, stat.lastIndexOf(')') + 3))
                .collect(Collectors.joining());
    }
}

package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.fail;

import io.surestate.agent.device.MpsDaemon;
import io.surestate.agent.files.FileHelpers;
import io.surestate.agent.files.SharedFileSystems;
import io.surestate.agent.host.AccountMapping;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.Containers;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.Isolation;
import io.surestate.agent.launch.RetentionPolicy;
import io.surestate.agent.launch.SandboxPolicy;
import io.surestate.agent.launch.StopGrace;
import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.proc.ProcessSnapshot;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.api.PortRange;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.NodeSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waiting for real processes, and what a driver over them needs. */
public final class RealProcesses {
    /** Has a thread for each call that hangs. */
    public static final Executor THREADS = Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(work);
        thread.setDaemon(true);
        return thread;
    });

    public static final ProcessTable TABLE = new ProcessTable(Path.of("/proc"), THREADS);

    private static final long GENEROUS_MILLIS = 30_000;

    private RealProcesses() {}

    /** Looks every 20 ms, for half a minute at most. */
    public static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(GENEROUS_MILLIS);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                fail("never came true: " + what);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    public static DriverSettings settings(Path root, String nodeId, String incarnation) {
        return settings(root, nodeId, incarnation, Accounts.own(), Isolation.none(NodeSpec::getDefaultInstance));
    }

    static DriverSettings settings(
            Path root, String nodeId, String incarnation, Accounts accounts, Isolation isolation) {
        return settings(root, nodeId, incarnation, accounts, isolation, Optional.empty(), Optional.empty());
    }

    static DriverSettings settings(
            Path root,
            String nodeId,
            String incarnation,
            Accounts accounts,
            Isolation isolation,
            Optional<Containers> containers,
            Optional<MpsDaemon> mps) {
        SandboxPolicy sandbox = new SandboxPolicy(
                new AccountMapping(Map.of(), Map.of(), ""), true, List.of(), List.of(), Optional.empty());
        return settings(root, nodeId, incarnation, accounts, sandbox, isolation, containers, mps);
    }

    static DriverSettings settings(
            Path root,
            String nodeId,
            String incarnation,
            Accounts accounts,
            SandboxPolicy sandbox,
            Isolation isolation,
            Optional<Containers> containers,
            Optional<MpsDaemon> mps) {
        return new DriverSettings(
                root.resolve("tasks"),
                root.resolve("lib"),
                root.resolve("checkpoints"),
                nodeId,
                "boot",
                incarnation,
                "/tmp",
                new StopGrace(300, JobLimits.STOP_GRACE_MILLIS_MAX),
                Tools.find(),
                accounts,
                sandbox,
                isolation,
                containers,
                mps,
                new PortRange(20_000, 29_999),
                () -> List.of("127.0.0.1:7300"),
                new RetentionPolicy(Duration.ofDays(1), 1L << 30, 32L << 20, 1L << 30),
                new SharedFileSystems(
                        new FileHelpers(
                                root.resolve("lib/launcher.pl"), Tools.find().privileged()),
                        root.resolve("checkpoints"),
                        sandbox::needsCheckpointView,
                        THREADS));
    }

    /** Kills the tasks of an agent that is dead and has no watchdog, and waits until nothing is left that writes into its directory. */
    public static void killTasks(Path directory, String nodeId) {

        await("no process left of " + directory, () -> {
            ProcessSnapshot processes = TABLE.scan();
            List<ProcessId> tasks = processes.tokens(processes.all()).entrySet().stream()
                    .filter(process -> process.getValue().endsWith("/" + nodeId))
                    .map(Map.Entry::getKey)
                    .toList();
            tasks.forEach(TABLE::kill);
            return tasks.isEmpty()
                    && ProcessHandle.allProcesses()
                            .noneMatch(process ->
                                    process.info().commandLine().orElse("").contains(directory.toString()));
        });
    }

    public static boolean lives(long pid) {
        return TABLE.identify(pid).isPresent();
    }
}

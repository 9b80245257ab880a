package io.surestate.bench.faults.inject;

import io.surestate.bench.faults.history.Event.Fault;
import io.surestate.bench.faults.history.Event.Harm;
import io.surestate.bench.faults.inject.FaultKind.Target;
import io.surestate.bench.faults.testbed.Testbed;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The list of all kinds of fault. */
public final class FaultKinds {
    /** Injects nothing, and so measures the baseline. */
    public static final FaultKind NONE = other(Fault.NONE, scene -> () -> Optional.of("nothing injected"));

    public static final List<FaultKind> ALL = Stream.of(servers(), nodes(), tasks(), others())
            .flatMap(kinds -> kinds)
            .toList();

    private FaultKinds() {}

    private static Stream<FaultKind> servers() {
        return Stream.of(
                        server("stop", ProcessFaults::stop),
                        server("kill", ProcessFaults::kill),
                        server("freeze", scene -> ProcessFaults.freeze(scene.process())),
                        server("power-cut", PowerCut::ofHost),
                        server("isolate", NetworkFaults::isolate),
                        server("partition", NetworkFaults::partition),
                        server("one-way", NetworkFaults::oneWay),
                        server("raft-port", scene -> NetworkFaults.blockPort(scene, Testbed.RAFT_PORT)),
                        server("client-port", scene -> NetworkFaults.blockPort(scene, Testbed.CLIENT_PORT)),
                        server("packet-loss", NetworkFaults::losePackets),
                        server("disk-full", DiskFaults::fillServerDisk),
                        server("disk-error", DiskFaults::fail),
                        server("disk-hang", DiskFaults::hang),
                        server("flip-log", RaftFileFaults::flipLogByte),
                        server("flip-snapshot", RaftFileFaults::flipSnapshotByte),
                        server("clock-step", ProcessFaults::stepClock))
                .flatMap(kinds -> kinds);
    }

    private static Stream<FaultKind> nodes() {
        return Stream.of(
                new FaultKind("kill-agent", Target.NODE, Harm.LEASE, ProcessFaults::kill),
                new FaultKind("freeze-agent", Target.NODE, Harm.LEASE, scene -> ProcessFaults.freeze(scene.process())),
                new FaultKind(
                        "kill-watchdog",
                        Target.NODE,
                        Harm.NONE,
                        scene -> ProcessFaults.kill(ProcessFaults.watchdog(scene))),
                new FaultKind(
                        "freeze-watchdog",
                        Target.NODE,
                        Harm.NONE,
                        scene -> ProcessFaults.freeze(ProcessFaults.watchdog(scene))),
                new FaultKind("power-cut-node", Target.NODE, Harm.NODE, PowerCut::ofHost),
                new FaultKind("isolate-node", Target.NODE, Harm.LEASE, NetworkFaults::isolate),
                new FaultKind("packet-loss-node", Target.NODE, Harm.LEASE, NetworkFaults::losePackets),
                new FaultKind("disk-full-node", Target.NODE, Harm.NONE, DiskFaults::fillNodeDisk),
                new FaultKind("disk-hang-node", Target.NODE, Harm.LEASE, DiskFaults::hang),
                new FaultKind("clock-step-node", Target.NODE, Harm.NONE, ProcessFaults::stepClock));
    }

    private static Stream<FaultKind> tasks() {
        return Stream.of(
                new FaultKind(
                        "kill-task", Target.JOB, Harm.TASK, scene -> ProcessFaults.kill(ProcessFaults.task(scene))),
                new FaultKind(
                        "freeze-task", Target.JOB, Harm.NONE, scene -> ProcessFaults.freeze(ProcessFaults.task(scene))),
                new FaultKind(
                        "kill-launcher",
                        Target.JOB,
                        Harm.TASK,
                        scene -> ProcessFaults.kill(ProcessFaults.launcher(scene))),
                new FaultKind(
                        "freeze-launcher",
                        Target.JOB,
                        Harm.NONE,
                        scene -> ProcessFaults.freeze(ProcessFaults.launcher(scene))));
    }

    private static Stream<FaultKind> others() {
        return Stream.of(
                new FaultKind("cut-link", Target.FOLLOWER, Harm.NONE, NetworkFaults::cutLinkToLeader),
                new FaultKind("snapshot-install", Target.FOLLOWER, Harm.NONE, RaftFileFaults::forceSnapshotInstall),
                other("kill-client", scene -> ClientFaults.inject(scene, ProcessFaults::kill)),
                other("freeze-client", scene -> ClientFaults.inject(scene, ProcessFaults::freeze)),
                other("power-cut-all", PowerCut::ofAllServers));
    }

    private static Stream<FaultKind> server(String name, Function<Scene, Injection> injector) {
        return Stream.of(
                new FaultKind(name + "-leader", Target.LEADER, Harm.NONE, injector),
                new FaultKind(name + "-follower", Target.FOLLOWER, Harm.NONE, injector));
    }

    private static FaultKind other(String name, Function<Scene, Injection> injector) {
        return new FaultKind(name, Target.OTHER, Harm.NONE, injector);
    }
}

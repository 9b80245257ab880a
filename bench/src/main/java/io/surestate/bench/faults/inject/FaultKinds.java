package io.surestate.bench.faults.inject;

import io.surestate.bench.faults.history.Event.Fault;
import io.surestate.bench.faults.history.Event.Harm;
import io.surestate.bench.faults.inject.FaultKind.Layer;
import io.surestate.bench.faults.inject.FaultKind.Target;
import io.surestate.bench.faults.testbed.Testbed;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The list of all kinds of fault. */
public final class FaultKinds {
    /** Injects nothing, and so measures the baseline. */
    public static final FaultKind NONE =
            other(Fault.NONE, Layer.NETWORK, scene -> () -> Optional.of("nothing injected"));

    public static final List<FaultKind> ALL = Stream.of(servers(), nodes(), tasks(), others())
            .flatMap(kinds -> kinds)
            .toList();

    private FaultKinds() {}

    private static Stream<FaultKind> servers() {
        return Stream.of(
                        server("stop", Layer.HOST, ProcessFaults::stop),
                        server("kill", Layer.HOST, ProcessFaults::kill),
                        server("freeze", Layer.HOST, scene -> ProcessFaults.freeze(scene.process())),
                        server("power-cut", Layer.HOST, PowerCut::ofHost),
                        server("isolate", Layer.NETWORK, NetworkFaults::isolate),
                        server("partition", Layer.NETWORK, NetworkFaults::partition),
                        server("one-way", Layer.NETWORK, NetworkFaults::oneWay),
                        server("raft-port", Layer.NETWORK, scene -> NetworkFaults.blockPort(scene, Testbed.RAFT_PORT)),
                        server(
                                "client-port",
                                Layer.NETWORK,
                                scene -> NetworkFaults.blockPort(scene, Testbed.CLIENT_PORT)),
                        server("packet-loss", Layer.NETWORK, NetworkFaults::losePackets),
                        server("disk-full", Layer.HOST, DiskFaults::fillServerDisk),
                        server("disk-error", Layer.HOST, DiskFaults::fail),
                        server("disk-hang", Layer.HOST, DiskFaults::hang),
                        server("flip-log", Layer.DATA, RaftFileFaults::flipLogByte),
                        server("flip-snapshot", Layer.DATA, RaftFileFaults::flipSnapshotByte),
                        server("replace", Layer.MEMBERS, ServerReplacement::new),
                        server("clock-step", Layer.HOST, ProcessFaults::stepClock))
                .flatMap(kinds -> kinds);
    }

    private static Stream<FaultKind> nodes() {
        return Stream.of(
                new FaultKind("kill-agent", Target.NODE, Layer.HOST, Harm.LEASE, ProcessFaults::kill),
                new FaultKind(
                        "freeze-agent",
                        Target.NODE,
                        Layer.HOST,
                        Harm.LEASE,
                        scene -> ProcessFaults.freeze(scene.process())),
                new FaultKind(
                        "kill-watchdog",
                        Target.NODE,
                        Layer.HOST,
                        Harm.NONE,
                        scene -> ProcessFaults.kill(ProcessFaults.watchdog(scene))),
                new FaultKind(
                        "freeze-watchdog",
                        Target.NODE,
                        Layer.HOST,
                        Harm.NONE,
                        scene -> ProcessFaults.freeze(ProcessFaults.watchdog(scene))),
                new FaultKind("power-cut-node", Target.NODE, Layer.HOST, Harm.NODE, PowerCut::ofHost),
                new FaultKind("isolate-node", Target.NODE, Layer.NETWORK, Harm.LEASE, NetworkFaults::isolate),
                new FaultKind("packet-loss-node", Target.NODE, Layer.NETWORK, Harm.LEASE, NetworkFaults::losePackets),
                new FaultKind("disk-full-node", Target.NODE, Layer.HOST, Harm.NONE, DiskFaults::fillNodeDisk),
                new FaultKind("disk-hang-node", Target.NODE, Layer.HOST, Harm.LEASE, DiskFaults::hang),
                new FaultKind("share-hang-node", Target.NODE, Layer.SHARE, Harm.NONE, DiskFaults::hangShare),
                new FaultKind("clock-step-node", Target.NODE, Layer.HOST, Harm.NONE, ProcessFaults::stepClock));
    }

    private static Stream<FaultKind> tasks() {
        return Stream.of(
                new FaultKind(
                        "kill-task",
                        Target.JOB,
                        Layer.HOST,
                        Harm.TASK,
                        scene -> ProcessFaults.kill(ProcessFaults.task(scene))),
                new FaultKind(
                        "freeze-task",
                        Target.JOB,
                        Layer.HOST,
                        Harm.NONE,
                        scene -> ProcessFaults.freeze(ProcessFaults.task(scene))),
                new FaultKind(
                        "kill-launcher",
                        Target.JOB,
                        Layer.HOST,
                        Harm.TASK,
                        scene -> ProcessFaults.kill(ProcessFaults.launcher(scene))),
                new FaultKind(
                        "freeze-launcher",
                        Target.JOB,
                        Layer.HOST,
                        Harm.NONE,
                        scene -> ProcessFaults.freeze(ProcessFaults.launcher(scene))));
    }

    private static Stream<FaultKind> others() {
        return Stream.of(
                new FaultKind("cut-link", Target.FOLLOWER, Layer.NETWORK, Harm.NONE, NetworkFaults::cutLinkToLeader),
                new FaultKind(
                        "snapshot-install",
                        Target.FOLLOWER,
                        Layer.DATA,
                        Harm.NONE,
                        RaftFileFaults::forceSnapshotInstall),
                other("kill-client", Layer.CLIENT, scene -> ClientFaults.inject(scene, ProcessFaults::kill)),
                other("freeze-client", Layer.CLIENT, scene -> ClientFaults.inject(scene, ProcessFaults::freeze)),
                other("power-cut-all", Layer.HOST, PowerCut::ofAllServers));
    }

    private static Stream<FaultKind> server(String name, Layer layer, Function<Scene, Injection> injector) {
        return Stream.of(
                new FaultKind(name + "-leader", Target.LEADER, layer, Harm.NONE, injector),
                new FaultKind(name + "-follower", Target.FOLLOWER, layer, Harm.NONE, injector));
    }

    private static FaultKind other(String name, Layer layer, Function<Scene, Injection> injector) {
        return new FaultKind(name, Target.OTHER, layer, Harm.NONE, injector);
    }
}

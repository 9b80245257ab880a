package io.surestate.bench.faults.inject;

import io.surestate.bench.faults.testbed.Testbed;
import java.util.List;
import java.util.Optional;

/** Dropped packets. The evidence is the firewall's count of them. */
final class NetworkFaults {
    private static final int LOSS_PERCENT = 30;

    private NetworkFaults() {}

    /** From all other hosts. */
    static Injection isolate(Scene scene) {
        scene.firewall().dropBetween(scene.target(), scene.firewall().others(scene.target()), "");
        return counted(scene, "to and from all hosts");
    }

    /** From the other servers; clients and agents still reach it. */
    static Injection partition(Scene scene) {
        scene.firewall().dropBetween(scene.target(), Testbed.serversExcept(scene.target()), "");
        return counted(scene, "to and from the other servers");
    }

    /** Both ends still reach the third server. */
    static Injection cutLinkToLeader(Scene scene) {
        scene.firewall().dropBetween(scene.target(), List.of(scene.leader()), "");
        return counted(scene, "to and from the leader");
    }

    /** Either the server or its peers cannot open a connection, while those of the other side work. */
    static Injection oneWay(Scene scene) {
        String ports = "tcp dport { " + Testbed.CLIENT_PORT + ", " + Testbed.RAFT_PORT + " }";
        return oneDirection(scene, Testbed.serversExcept(scene.target()), ports);
    }

    /** Either its own port, or its way to that port of the others. */
    static Injection blockPort(Scene scene, int port) {
        return oneDirection(scene, scene.firewall().others(scene.target()), "tcp dport " + port);
    }

    /** In each direction. */
    static Injection losePackets(Scene scene) {
        String some = "numgen random mod 100 < " + LOSS_PERCENT;
        scene.firewall().dropBetween(scene.target(), scene.firewall().others(scene.target()), some);
        return counted(scene, "at random");
    }

    private static Injection oneDirection(Scene scene, List<String> others, String match) {
        List<String> target = List.of(scene.target());
        boolean inbound = scene.random().nextBoolean();
        scene.firewall().drop(inbound ? others : target, inbound ? target : others, match);
        return counted(scene, inbound ? "inbound" : "outbound");
    }

    private static Injection counted(Scene scene, String which) {
        return () -> Optional.of(scene.firewall().clear())
                .filter(dropped -> dropped > 0)
                .map(dropped -> dropped + " packets dropped " + which);
    }
}

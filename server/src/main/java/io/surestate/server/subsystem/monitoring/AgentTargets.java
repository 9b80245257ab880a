package io.surestate.server.subsystem.monitoring;

import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.statemachine.state.ClusterState;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the nodes as targets in the format of Prometheus' HTTP service discovery. Pure. */
final class AgentTargets {
    /** What can be written into JSON and an address as it is. */
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._:-]+");

    /** Agents do not report their port; Prometheus can relabel this one. */
    private static final int PORT = 7303;

    private AgentTargets() {}

    static String json(ClusterState state) {
        return state.nodes().stream()
                .filter(entry -> entry.registered() && entry.node().getStatus().getState() != NodeState.NODE_STATE_LOST)
                .map(entry -> target(entry.node()))
                .collect(Collectors.joining(",\n", "[", "]\n"));
    }

    private static String target(Node node) {
        String host = Stream.of(node.getSpec().getAddress(), node.getSpec().getHostname())
                .filter(HOST.asMatchPredicate())
                .findFirst()
                .orElse(node.getName());
        return "{\"targets\": [\"%s:%s\"], \"labels\": {\"node\": \"%s\"}}"
                .formatted(host.contains(":") ? "[" + host + "]" : host, PORT, node.getName());
    }
}

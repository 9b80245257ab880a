package io.surestate.cli.node;

import io.surestate.api.v1.ListRefusedAgentsRequest;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.RefusedAgent;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import java.util.List;
import java.util.Optional;

/** Finds and formats agents that keep retrying a refused registration. */
final class RefusedAgents {
    private RefusedAgents() {}

    static List<RefusedAgent> of(Session session) {
        return session.call(NodesGrpc.getListRefusedAgentsMethod(), ListRefusedAgentsRequest.getDefaultInstance())
                .getAgentsList();
    }

    /** Returns the refused agent that claims this node name. */
    static Optional<RefusedAgent> of(Session session, String node) {
        return of(session).stream()
                .filter(agent -> agent.getNode().equals(node))
                .findFirst();
    }

    /** {@code an agent on host r7-n3, 2s ago: node id: …}. */
    static String summary(RefusedAgent refused) {
        return "an agent" + (refused.getHostname().isEmpty() ? "" : " on host " + refused.getHostname()) + ", "
                + Ages.length(refused.getAgeMillis()) + " ago: " + refused.getReason();
    }
}

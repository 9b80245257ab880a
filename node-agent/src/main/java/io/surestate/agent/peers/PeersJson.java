package io.surestate.agent.peers;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.agent.environment.RankVariables;
import io.surestate.api.v1.GangNode;
import io.surestate.api.v1.PeerGroup;
import io.surestate.api.v1.PeerList;
import io.surestate.api.v1.PeerTask;

/** Formats the file {@code SURESTATE_PEERS}. Pure. */
final class PeersJson {

    private PeersJson() {}

    static String of(PeerList list) {
        ObjectNode groups = JsonNodeFactory.instance.objectNode();
        for (PeerGroup group : list.getGroupsList()) {
            ArrayNode tasks = groups.putArray(group.getName());
            for (PeerTask task : group.getTasksList()) {
                GangNode node = list.getNodes(task.getNode());
                ObjectNode ports = tasks.addObject()
                        .put("index", task.getIndex())
                        .put("attempt", task.getAttempt())
                        .put("node", node.getName())
                        .put("address", RankVariables.address(node))
                        .putObject("ports");
                for (int at = 0; at < list.getPortsCount(); at++) {
                    ports.put(list.getPorts(at), task.getFirstPort() + at);
                }
            }
        }
        return groups + "\n";
    }
}

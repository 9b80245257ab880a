package io.surestate.scheduler.maintenance;

import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.Node;
import io.surestate.log.v1.AdvanceMaintenance;
import io.surestate.statemachine.maintenance.MaintenanceCordons;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Collects what one step of a maintenance wants of nodes, and finds the changes that this needs. Not thread-safe. */
final class NodeChanges {
    private final Moment at;
    private final Map<String, Cordon> cordons = new TreeMap<>();
    private final Set<String> repairs = new TreeSet<>();

    NodeChanges(Moment at) {
        this.at = at;
    }

    /** Keeps a cordon for this step. One that no step keeps ends. */
    void keep(String node, Cordon cordon) {
        cordons.putIfAbsent(node, cordon);
    }

    /** Gives a node a cordon that outlasts the maintenance. */
    void leaveCordoned(String node, String why) {
        cordons.put(node, at.lastingCordon(why));
    }

    void repair(String node) {
        repairs.add(node);
    }

    void addTo(AdvanceMaintenance.Builder command) {
        String name = at.maintenance().getName();
        cordons.forEach((node, wanted) -> at.state()
                .node(node)
                .map(NodeEntry::node)
                .filter(present -> MaintenanceCordons.mayChange(name, present) && !has(present, wanted))
                .ifPresent(present -> command.addCordonsBuilder().setNode(node).setCordon(wanted)));
        for (NodeEntry cordoned : at.state().cordonedNodes()) {
            Node node = cordoned.node();
            if (node.getStatus().getCordon().getMaintenance().equals(name) && !cordons.containsKey(node.getName())) {
                command.addCordonsBuilder().setNode(node.getName());
            }
        }
        command.addAllRepairs(repairs);
    }

    private static boolean has(Node node, Cordon wanted) {
        return node.getStatus().getCordon().toBuilder()
                .clearPrincipal()
                .clearSinceMillis()
                .build()
                .equals(wanted);
    }
}

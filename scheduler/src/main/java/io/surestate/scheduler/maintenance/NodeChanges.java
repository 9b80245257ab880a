package io.surestate.scheduler.maintenance;

import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.Cordon;
import io.surestate.log.v1.AdvanceMaintenance;
import io.surestate.log.v1.ChangedCordon;
import io.surestate.statemachine.maintenance.MaintenanceClosures;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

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
        Stream<ChangedCordon> wanted = cordons.entrySet().stream()
                .map(one -> ChangedCordon.newBuilder()
                        .setNode(one.getKey())
                        .setCordon(one.getValue())
                        .build());
        Stream<ChangedCordon> ended = at.state().cordonedNodes().stream()
                .map(NodeEntry::node)
                .filter(node -> Maintenances.closure(node.getStatus(), name).isPresent()
                        && !cordons.containsKey(node.getName()))
                .map(node -> ChangedCordon.newBuilder().setNode(node.getName()).build());
        Stream.concat(wanted, ended)
                .filter(change -> MaintenanceClosures.hasEffect(at.state(), name, change))
                .forEach(command::addCordons);
        command.addAllRepairs(repairs);
    }
}

package io.surestate.statemachine.maintenance;

import io.surestate.api.Names;
import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Maintenance;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Says why the cluster's state forbids a put of a maintenance. Apply calls it. */
public final class MaintenanceConflicts {
    private MaintenanceConflicts() {}

    public static Optional<String> of(
            Optional<Maintenance> before, Maintenance after, Collection<Maintenance> all, StateTransaction txn) {
        Set<String> nodes = new TreeSet<>(Maintenances.nodes(after).toList());
        return before.map(old -> changedNodes(old, after))
                .orElseGet(() -> unsuitableNodes(after, txn.state()).or(() -> overlap(after, nodes, all)))
                .or(() -> pastDeadline(before, after, txn.timestampMillis()))
                .or(() -> after.getSkipList().stream()
                        .filter(node -> !nodes.contains(node))
                        .findFirst()
                        .map(node -> Names.message("skip", node, "one of its nodes")));
    }

    private static Optional<String> changedNodes(Maintenance old, Maintenance after) {
        return old.getNodesList().equals(after.getNodesList()) && old.getLevel().equals(after.getLevel())
                ? Optional.empty()
                : Optional.of("nodes or level: changed (expected: those that it was created with, or a new name)");
    }

    private static Optional<String> unsuitableNodes(Maintenance maintenance, ClusterState state) {
        if (!maintenance.getLevel().isEmpty()
                && maintenance.getStatus().getBatchesList().stream()
                        .allMatch(batch -> batch.getDomain().isEmpty())) {
            return Optional.of(Names.message(
                    "level", maintenance.getLevel(), "one that the nodes' domains have, as in ssctl topology show"));
        }
        Set<String> skip = new TreeSet<>(maintenance.getSkipList());
        return Maintenances.nodes(maintenance)
                .filter(node -> !skip.contains(node))
                .flatMap(node -> unsuitable(node, state.node(node)).stream())
                .findFirst();
    }

    private static Optional<String> unsuitable(String name, Optional<NodeEntry> node) {
        if (node.isEmpty() || !DomainNames.takesCordon(node.get().node())) {
            return Optional.of(Names.message("nodes", name, "a node that has registered"));
        }
        return node.get().ready() && node.get().node().getStatus().getHealth().getRepairsMax() == 0
                ? Optional.of(
                        "node " + name + " has no repair hook (expected: hooks.repair in its agent's configuration)")
                : Optional.empty();
    }

    private static Optional<String> overlap(Maintenance maintenance, Set<String> nodes, Collection<Maintenance> all) {
        return all.stream()
                .filter(other -> !other.getName().equals(maintenance.getName()) && !Maintenances.isFinished(other))
                .flatMap(other -> Maintenances.nodes(other)
                        .filter(nodes::contains)
                        .map(node -> "node " + node + " is in maintenance " + other.getName()
                                + " (expected: that it has completed or is cancelled)"))
                .findFirst();
    }

    /** A mistyped date would otherwise requeue jobs at once. */
    private static Optional<String> pastDeadline(Optional<Maintenance> before, Maintenance after, long now) {
        long deadline = after.getDeadlineMillis();
        return deadline == 0
                        || deadline > now
                        || deadline
                                == before.map(Maintenance::getDeadlineMillis).orElse(0L)
                ? Optional.empty()
                : Optional.of("deadline: " + Instant.ofEpochMilli(deadline) + " (expected: a time in the future)");
    }
}

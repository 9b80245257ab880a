package io.surestate.statemachine.ledger;

import io.surestate.api.Names;
import io.surestate.api.Words;
import io.surestate.api.v1.ConflictKind;
import io.surestate.statemachine.decision.StoredText;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks whether a node accepts new placements. */
public final class NodeEligibility {
    private NodeEligibility() {}

    /**
     * Summarizes the temporarily unschedulable nodes, {@code 2 nodes cordoned (kernel upgrade); 1 node SUSPECTED or
     * LOST; 1 node with a full disk}; empty = none. It leaves out those that a pool switches off.
     */
    public static String withheld(ClusterState state) {
        long silent = state.nodes().stream()
                .filter(entry -> mayComeBack(entry) && !isStopping(entry))
                .count();
        long full = state.nodes().stream()
                .filter(entry -> entry.diskFull() && !isStopping(entry))
                .count();
        long unenforced = state.nodes().stream()
                .filter(entry -> entry.lacksCgroups() && !isStopping(entry))
                .count();
        return Stream.of(
                        Cordons.describe(state),
                        silent == 0 ? "" : Words.counted(silent, "node") + " SUSPECTED or LOST",
                        full == 0 ? "" : Words.counted(full, "node") + " with a full disk",
                        unenforced == 0
                                ? ""
                                : Words.counted(unenforced, "node") + " that cannot enforce limits (condition "
                                        + Names.CGROUPS_CONDITION + ")")
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private static boolean isStopping(NodeEntry entry) {
        return entry.node().getStatus().getCordon().getPool();
    }

    /** A fenced node is assumed to be gone permanently. */
    private static boolean mayComeBack(NodeEntry entry) {
        return entry.registered() && !entry.ready() && entry.node().getStatus().getFencedMillis() == 0;
    }

    /** Adds a conflict where it does not. */
    static boolean check(Conflicts conflicts, NodeEntry node, int level) {
        if (node.ready() && node.cordoned()) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_CORDONED,
                    node.node().getName(),
                    "cordon",
                    Cordons.describe(node.node().getStatus().getCordon()),
                    "none; ssctl node " + (node.draining() ? "undrain" : "uncordon") + " takes it back");
        } else if (node.ready() && node.diskFull()) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_NODE,
                    node.node().getName(),
                    "disk",
                    "full",
                    conflicts.text(StoredText.FREE_DISK_SPACE) + node.node().getName() + " tells where");
        } else if (node.ready() && !node.schedulableAt(level)) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_NODE,
                    node.node().getName(),
                    "condition",
                    Names.CGROUPS_CONDITION,
                    "none; ssctl node get " + node.node().getName() + " has the remedy");
        } else if (!node.ready()) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_NODE,
                    node.node().getName(),
                    "node state",
                    node.node().getStatus().getState().name().replace("NODE_STATE_", ""),
                    "READY");
        }
        return node.schedulableAt(level);
    }
}

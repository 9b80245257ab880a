package io.surestate.statemachine.node;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.Node;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps in the spec of each node the partitions that have it. Filters, the ledger and clients then need only the node, and
 * a waiting job follows a change of its partition.
 */
public final class NodePartitions {
    private NodePartitions() {}

    /** Brings the nodes up to date with what the command has changed. */
    public static void settle(ClusterState before, StateTransaction txn) {
        if (!txn.hasLevel(FeatureLevels.JOB_CLASSES)) {
            return;
        }
        Set<String> names = new TreeSet<>();
        boolean classesChanged = false;
        for (Change change : txn.changes()) {
            if (change instanceof Change.NodePut put && hasNewSpec(before, put.node())) {
                names.add(put.node().getName());
            }
            classesChanged |= (change instanceof Change.ResourcePut put && put.kind() == ResourceKinds.JOB_CLASS.id())
                    || (change instanceof Change.ResourceDeleted deleted
                            && deleted.kind() == ResourceKinds.JOB_CLASS.id());
        }
        if (classesChanged) {
            txn.state().nodes().forEach(entry -> names.add(entry.node().getName()));
        }
        names.forEach(name -> txn.state().node(name).ifPresent(entry -> update(txn, entry.node())));
    }

    private static boolean hasNewSpec(ClusterState before, Node node) {
        return before.node(node.getName())
                .filter(old -> old.node().getSpec().equals(node.getSpec()))
                .isEmpty();
    }

    private static void update(StateTransaction txn, Node node) {
        List<String> partitions = ResourceKinds.JOB_CLASS.in(txn.state()).values().stream()
                .filter(one -> JobClasses.hasNode(one, node.getName(), node.getSpec()))
                .map(JobClass::getName)
                .toList();
        if (!partitions.equals(node.getSpec().getJobClassesList())) {
            txn.put(node.toBuilder()
                    .setSpec(node.getSpec().toBuilder().clearJobClasses().addAllJobClasses(partitions)));
        }
    }
}

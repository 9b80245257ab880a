package io.surestate.bench.supernode;

import io.surestate.api.Names;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NumaNode;
import io.surestate.manifest.hardware.FakeNodes;
import io.surestate.manifest.hardware.SupernodeModel;
import java.util.List;

/** Describes the benchmark's cluster. In this package, a rack is a supernode of any model. */
record Racks(FakeNodes nodes, SupernodeModel model) {
    private static final int CORES_PER_SOCKET = 4;

    static Racks parse(String text) {
        FakeNodes nodes = FakeNodes.parse("--fake-nodes", text);
        return new Racks(
                nodes,
                nodes.supernode()
                        .orElseThrow(() -> new IllegalArgumentException(
                                Names.message("--fake-nodes", text, "supernodes, such as 16xnvl72"))));
    }

    /** Returns the number in a simulated node's name. */
    static int number(String node) {
        return Integer.parseInt(node.substring(node.indexOf('-') + 1));
    }

    /** Returns the nodes with few cores. No job lacks any, and each costs the scheduler time. */
    List<Node> withFewCores() {
        return nodes.all().stream()
                .map(node -> {
                    Node.Builder smaller = node.toBuilder();
                    for (NumaNode.Builder numa : smaller.getSpecBuilder().getNumaBuilderList()) {
                        List<Integer> cores = List.copyOf(numa.getCoreIdsList().subList(0, CORES_PER_SOCKET));
                        numa.clearCoreIds().addAllCoreIds(cores);
                    }
                    return smaller.build();
                })
                .toList();
    }

    int count() {
        return nodes.count() / model.nodes();
    }

    int accelerators() {
        return nodes.count() * model.accelerators();
    }

    @Override
    public String toString() {
        return count() + "x" + model.key();
    }
}

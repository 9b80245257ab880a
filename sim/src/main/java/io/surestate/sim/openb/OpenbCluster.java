package io.surestate.sim.openb;

import io.surestate.api.v1.DeviceKind;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeRowBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** The trace's nodes as the scheduler sees them: CPU as a sum, everything free. Immutable. */
final class OpenbCluster {
    private static final int MEBIBYTE_SHIFT = 20;

    private final List<OpenbNode> nodes;

    OpenbCluster(List<OpenbNode> nodes) {
        this.nodes = List.copyOf(nodes);
    }

    /** All devices, in thousandths. */
    long gpuMilli() {
        return nodes.stream().mapToLong(OpenbNode::gpus).sum() * DeviceRequirement.WHOLE_MILLI;
    }

    List<OpenbNode> nodes() {
        return nodes;
    }

    /**
     * The same nodes under names that sort in a random order. Ties go to the lowest name, and the published experiment draws that order
     * anew for each seed.
     */
    OpenbCluster shuffled(RandomGenerator random) {
        List<OpenbNode> order = new ArrayList<>(nodes);
        order.sort(Comparator.comparing(OpenbNode::name));
        for (int i = order.size() - 1; i > 0; i--) {
            Collections.swap(order, i, random.nextInt(i + 1));
        }
        List<OpenbNode> renamed = new ArrayList<>(order.size());
        for (OpenbNode node : order) {
            String name = String.format(Locale.ROOT, "node-%06d", renamed.size());
            renamed.add(new OpenbNode(name, node.cpuMilli(), node.memoryMib(), node.gpus(), node.model()));
        }
        return new OpenbCluster(renamed);
    }

    /** The capacity of the empty cluster. */
    ClusterCapacity capacity() {
        return new ClusterCapacity(nodes.stream().map(OpenbCluster::row).toList());
    }

    private static NodeRow row(OpenbNode node) {
        NodeRowBuilder row =
                NodeRow.builder(node.name()).flatCpu(node.cpuMilli()).memory(node.memoryMib() << MEBIBYTE_SHIFT);
        for (int ordinal = 0; ordinal < node.gpus(); ordinal++) {
            row.device(ordinal, DeviceKind.DEVICE_KIND_GPU, node.model(), DeviceRequirement.WHOLE_MILLI);
        }
        return row.build();
    }
}

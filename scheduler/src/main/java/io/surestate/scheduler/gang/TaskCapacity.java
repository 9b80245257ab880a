package io.surestate.scheduler.gang;

import io.surestate.api.field.Spreads;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.capacity.Extent;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.capacity.Shape;

/**
 * An upper bound on how many tasks of one shape fit on each node at the time of creation. Fragmentation may make it
 * fewer.
 */
public final class TaskCapacity {
    private static final int UNLIMITED = 1 << 20;

    private final int[] byNode;

    TaskCapacity(ClusterCapacity capacity, Shape shape, NodeSet nodes) {
        this(capacity, shape, nodes, UNLIMITED);
    }

    /** Creates bounds that also respect the limit per node of a group with slices. */
    TaskCapacity(ClusterCapacity capacity, GroupRequest group, NodeSet nodes) {
        this(capacity, group.shape(), nodes, group.slicedTasksPerNode().orElse(UNLIMITED));
    }

    private TaskCapacity(ClusterCapacity capacity, Shape shape, NodeSet nodes, int perNodeMax) {
        byNode = new int[capacity.size()];
        for (int i = 0; i < nodes.size(); i++) {
            byNode[nodes.get(i)] = Math.min(perNodeMax, on(capacity, nodes.get(i), shape));
        }
    }

    /** Returns false only if the group cannot fit on these nodes. It stops counting when it has enough. */
    public static boolean mayHold(ClusterCapacity capacity, GroupRequest group, NodeSet nodes) {
        Topology topology = group.topology();
        int perNodeMax = Spreads.perNodeMax(topology).orElse(UNLIMITED);
        int tasks = group.places();
        if ((long) perNodeMax * nodes.size() < tasks) {
            return false;
        }
        long sum = 0;
        for (int i = 0; i < nodes.size() && sum < tasks; i++) {
            sum += Math.min(perNodeMax, on(capacity, nodes.get(i), group.shape()));
        }
        return sum >= tasks;
    }

    /** Returns the same as {@link #on(NodeRow, Shape)}, and is faster for a full node. */
    public static int on(ClusterCapacity capacity, int node, Shape shape) {
        return capacity.lacksDevices(node, shape) ? 0 : on(capacity.node(node), shape);
    }

    /** Returns an upper bound on the tasks that fit on the node together. */
    public static int on(NodeRow row, Shape shape) {
        if (!row.fitsBesideDevices(shape)) {
            return 0;
        }
        long tasks = Math.min(shape.extent() == Extent.REQUEST ? UNLIMITED : 1, row.timesNamed(shape));
        if (shape.cpuMilli() > 0) {
            tasks = Math.min(tasks, row.cpuFreeMilli() / shape.cpuMilli());
        }
        if (shape.memoryBytes() > 0) {
            tasks = Math.min(tasks, row.memoryFreeBytes() / shape.memoryBytes());
        }
        for (DeviceRequirement request : shape.devices()) {
            tasks = Math.min(tasks, pieces(row, request) / request.count());
        }
        if (shape.devices().size() > 1) {
            tasks = Math.min(tasks, new SharedDevices(row, shape.devices()).tasksThatFit());
        }
        return (int) tasks;
    }

    /** Counts the free shares of the requested size on the devices that match the request. */
    static long pieces(NodeRow row, DeviceRequirement request) {
        long pieces = 0;
        for (int position = 0; position < row.deviceCount(); position++) {
            if (request.accepts(row.deviceClass(position))) {
                pieces += row.deviceFreeMilli(position) / request.milli();
            }
        }
        return pieces;
    }

    long in(NodeSet nodes) {
        long sum = 0;
        for (int i = 0; i < nodes.size(); i++) {
            sum += byNode[nodes.get(i)];
        }
        return sum;
    }
}

package io.surestate.scheduler.gang;

import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.capacity.Shape;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A request to grow a group of a running gang. Immutable.
 *
 * @param open the indexes of the tasks that are wanted and not allocated, ascending
 * @param joined the node of each allocated task, by index
 * @param gangNodes the nodes on which any part of the gang runs
 * @param topology the constraints on the group
 * @param gangTopology the constraints on all groups together
 * @param spares whether the open indexes are those of spares
 */
public record GrowthRequest(
        String name,
        Shape shape,
        List<Integer> open,
        SortedMap<Integer, Integer> joined,
        NodeSet gangNodes,
        Topology topology,
        Topology gangTopology,
        boolean spares) {
    public GrowthRequest {
        open = List.copyOf(open);
        joined = new TreeMap<>(joined);
    }

    /** Returns a copy that is limited to this many tasks, in whole slices if the group is sliced. */
    public GrowthRequest upTo(long tasks) {
        int size = Math.max(1, topology.getSliceTasks());
        int count = (int) Math.min(tasks, open.size());
        while (count > 0 && count < open.size() && open.get(count) / size == open.get(count - 1) / size) {
            count--;
        }
        return count == open.size()
                ? this
                : new GrowthRequest(
                        name, shape, open.subList(0, count), joined, gangNodes, topology, gangTopology, spares);
    }
}

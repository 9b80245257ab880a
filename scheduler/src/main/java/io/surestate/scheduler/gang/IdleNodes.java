package io.surestate.scheduler.gang;

import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.fabric.Fabric;
import java.util.stream.IntStream;

/** Counts the nodes of each innermost domain on which nothing runs, and follows the capacity's changes. Not thread-safe. */
final class IdleNodes {
    private final ClusterCapacity capacity;
    private final Fabric fabric;
    private final boolean[] idle;
    private final int[] byDomain;
    private long countedAtChange;

    IdleNodes(ClusterCapacity capacity, Fabric fabric) {
        this.capacity = capacity;
        this.fabric = fabric;
        this.idle = new boolean[capacity.size()];
        this.byDomain = new int[fabric.domains(Fabric.LEAF).size()];
        this.countedAtChange = capacity.changeCount();
        IntStream.range(0, idle.length).forEach(this::count);
    }

    boolean contains(int node) {
        refresh();
        return idle[node];
    }

    /** Counts the idle nodes of the innermost domain at this position. */
    int in(int domain) {
        refresh();
        return byDomain[domain];
    }

    /** Returns whether the innermost domain of this node has several nodes, all of which are idle. */
    boolean isDomainEmpty(int node) {
        int domain = fabric.domainOf(Fabric.LEAF, node);
        return in(domain) > 1
                && fabric.isInDomain(node)
                && in(domain) == fabric.domains(Fabric.LEAF).get(domain).nodes().size();
    }

    private void refresh() {
        if (countedAtChange != capacity.changeCount()) {
            capacity.forEachChanged(countedAtChange, this::count);
            countedAtChange = capacity.changeCount();
        }
    }

    private void count(int node) {
        NodeRow row = capacity.node(node);
        boolean now = row.hasAnything() && row.isIdle() && row.hasAllDevicesFree();
        byDomain[fabric.domainOf(Fabric.LEAF, node)] += Boolean.compare(now, idle[node]);
        idle[node] = now;
    }
}

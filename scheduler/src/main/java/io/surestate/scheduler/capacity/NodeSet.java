package io.surestate.scheduler.capacity;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * A sorted set of node indices of a {@link ClusterCapacity}, such as those of a topology domain. It is invalid once
 * nodes are added. Immutable.
 */
public final class NodeSet {
    public static final NodeSet NONE = new NodeSet(new int[0]);

    private final int[] nodes;

    private NodeSet(int[] nodes) {
        this.nodes = nodes;
    }

    /** Takes the indices in any order, and drops duplicates. */
    public static NodeSet of(int... nodes) {
        int[] sorted = nodes.clone();
        Arrays.sort(sorted);
        int count = 0;
        for (int node : sorted) {
            if (count == 0 || sorted[count - 1] != node) {
                sorted[count++] = node;
            }
        }
        return new NodeSet(count == sorted.length ? sorted : Arrays.copyOf(sorted, count));
    }

    /** Returns the indices from {@code first} up to, but not including, {@code end}. */
    public static NodeSet range(int first, int end) {
        int[] nodes = new int[Math.max(0, end - first)];
        Arrays.setAll(nodes, i -> first + i);
        return new NodeSet(nodes);
    }

    public int size() {
        return nodes.length;
    }

    public int get(int index) {
        return nodes[index];
    }

    /** Returns the indices in ascending order. */
    public IntStream stream() {
        return Arrays.stream(nodes);
    }

    public boolean contains(int node) {
        return Arrays.binarySearch(nodes, node) >= 0;
    }

    public NodeSet filter(IntPredicate keep) {
        int[] kept = new int[nodes.length];
        int count = 0;
        for (int node : nodes) {
            if (keep.test(node)) {
                kept[count++] = node;
            }
        }
        return new NodeSet(Arrays.copyOf(kept, count));
    }

    /** Returns the nodes that the other set does not have. */
    public NodeSet without(NodeSet other) {
        int[] kept = new int[nodes.length];
        int count = 0;
        int at = 0;
        for (int node : nodes) {
            while (at < other.nodes.length && other.nodes[at] < node) {
                at++;
            }
            if (at == other.nodes.length || other.nodes[at] != node) {
                kept[count++] = node;
            }
        }
        return new NodeSet(Arrays.copyOf(kept, count));
    }

    /** Returns whether both sets have the same nodes. {@link #equals} compares identities, which is fast. */
    public boolean hasSameNodesAs(NodeSet other) {
        return Arrays.equals(nodes, other.nodes);
    }

    public NodeSet union(NodeSet other) {
        return of(IntStream.concat(stream(), other.stream()).toArray());
    }

    /** Splits the set into the parts whose nodes have equal keys. */
    public SortedMap<Integer, NodeSet> groupBy(IntUnaryOperator key) {
        SortedMap<Integer, IntStream.Builder> members = new TreeMap<>();
        for (int node : nodes) {
            members.computeIfAbsent(key.applyAsInt(node), first -> IntStream.builder())
                    .add(node);
        }
        SortedMap<Integer, NodeSet> parts = new TreeMap<>();
        members.forEach((same, part) -> parts.put(same, new NodeSet(part.build().toArray())));
        return parts;
    }
}

package io.surestate.scheduler.gang;

import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.capacity.Shape;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Finds the nodes with which some tasks need the fewest nodes in all. It leaves out the nodes of a worse {@link ClusterCapacity#rank} than
 * the tasks need, so that closeness puts no task under pressure, and boots no node. It only counts, with upper bounds. Single use.
 */
final class FewestNodes {
    private final ClusterCapacity capacity;
    private final Shape shape;
    private final int[] room;
    private final int rankMax;

    /** Counts the nodes that are not taken by the tasks that they hold, from the most to the fewest. */
    private final NavigableMap<Integer, Integer> nodesByRoom = new TreeMap<>(Comparator.reverseOrder());

    private int rest;

    FewestNodes(ClusterCapacity capacity, Shape shape, NodeSet scope, int tasks) {
        this.capacity = capacity;
        this.shape = shape;
        this.rest = tasks;
        this.room = new int[capacity.size()];
        NavigableMap<Integer, Long> roomByRank = new TreeMap<>();
        scope.stream().forEach(node -> {
            room[node] = TaskCapacity.on(capacity, node, shape);
            roomByRank.merge(capacity.rank(node, shape), (long) room[node], Long::sum);
        });
        long lacking = tasks;
        int rank = 0;
        while (lacking > 0 && !roomByRank.isEmpty()) {
            Map.Entry<Integer, Long> best = roomByRank.pollFirstEntry();
            rank = best.getKey();
            lacking -= best.getValue();
        }
        this.rankMax = rank;
        scope.stream().filter(node -> holds(node, 1)).forEach(node -> nodesByRoom.merge(room[node], 1, Integer::sum));
    }

    /** Returns whether the choice of nodes can change their number. */
    boolean matters() {
        return !nodesByRoom.isEmpty() && nodesByRoom.firstKey() > 1;
    }

    /** Returns whether the remaining tasks need no further node if they take this one. */
    boolean suits(int node) {
        long last = rest;
        for (Map.Entry<Integer, Integer> alike : nodesByRoom.entrySet()) {
            long all = (long) alike.getKey() * alike.getValue();
            if (all >= last) {
                return holds(node, (last - 1) % alike.getKey() + 1);
            }
            last -= all;
        }
        return holds(node, 1);
    }

    private boolean holds(int node, long tasks) {
        return room[node] >= tasks && capacity.rank(node, shape) <= rankMax;
    }

    /** Notes that a node which suits has got these tasks. */
    void taken(int node, int tasks) {
        nodesByRoom.computeIfPresent(room[node], (_, nodes) -> nodes == 1 ? null : nodes - 1);
        rest -= tasks;
    }
}

package io.surestate.scheduler.gang;

import io.surestate.api.field.Spreads;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.placer.ScoredPlacement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.IntUnaryOperator;

/** Takes nodes for the tasks of one group in the packing policy's order, within the group's limit of tasks per node. Single use. */
final class NodeFiller {
    private static final int UNLIMITED = Integer.MAX_VALUE;

    private final ClusterCapacity capacity;
    private final Placer placer;
    private final Shape shape;
    private final int perNodeMax;
    private final Map<Integer, Integer> tasksByNode = new LinkedHashMap<>();

    NodeFiller(SearchParts parts, Shape shape, Topology topology) {
        this.capacity = parts.capacity();
        this.placer = parts.placer();
        this.shape = shape;
        boolean limited = topology.getSliceTasks() > 0 || !parts.fabric().has(Fabric.NODE);
        this.perNodeMax = limited ? Spreads.perNodeMax(topology).orElse(UNLIMITED) : UNLIMITED;
    }

    Shape shape() {
        return shape;
    }

    boolean isLimited() {
        return perNodeMax != UNLIMITED;
    }

    /** Counts a task that the group has on this node. */
    void count(int node) {
        if (isLimited()) {
            tasksByNode.merge(node, 1, Integer::sum);
        }
    }

    /** Returns how many further tasks the limit allows on the node. */
    int allowedOn(int node) {
        return isLimited() ? Math.max(0, perNodeMax - tasksByNode.getOrDefault(node, 0)) : UNLIMITED;
    }

    /** Leaves out the nodes that are known to take no further task. */
    NodeSet candidates(NodeSet scope) {
        return placer.candidates(shape, belowLimit(scope));
    }

    /** Returns the node that the policy prefers for the next task. */
    OptionalInt best(NodeSet scope) {
        int node = placer.bestNode(shape, belowLimit(scope));
        return node < 0 ? OptionalInt.empty() : OptionalInt.of(node);
    }

    private NodeSet belowLimit(NodeSet scope) {
        return tasksByNode.isEmpty() ? scope : scope.filter(node -> allowedOn(node) > 0);
    }

    /** Returns whether the node has room for all tasks that the limit allows, or for this many if they are fewer. */
    boolean fills(int node, int tasks) {
        return TaskCapacity.on(capacity.node(node), shape) >= Math.min(tasks, allowedOn(node));
    }

    /** Places up to this many tasks. */
    List<ScoredPlacement> take(NodeSet scope, int tasks) {
        if (tasks == 0) {
            return List.of();
        }
        if (isLimited()) {
            return takeNodeByNode(scope, tasks, node -> node);
        }
        return scope.size() < capacity.size() ? placer.placeUpTo(shape, tasks, scope) : placer.placeUpTo(shape, tasks);
    }

    /** Returns whether this many tasks are better off on few nodes. Those with devices are, whose links end at the node. */
    private boolean gathers(int tasks) {
        return tasks > 1 && shape.deviceCount() > 0 && !isLimited();
    }

    /** Returns the nodes that can be among the fewest for this many tasks, or all if that makes no difference. */
    NodeSet amongFewest(NodeSet scope, int tasks) {
        if (!gathers(tasks)) {
            return scope;
        }
        NodeSet candidates = candidates(scope);
        FewestNodes fewest = new FewestNodes(capacity, shape, candidates, tasks);
        return fewest.matters() ? candidates.filter(fewest::suits) : scope;
    }

    /** Places up to this many tasks on the fewest nodes, of which the policy has the choice. */
    List<ScoredPlacement> takeTogether(NodeSet scope, int tasks) {
        List<ScoredPlacement> placements = new ArrayList<>();
        if (gathers(tasks)) {
            NodeSet candidates = candidates(scope);
            FewestNodes fewest = new FewestNodes(capacity, shape, candidates, tasks);
            int[] nodes = fewest.matters() ? placer.bestFirst(shape, candidates.filter(fewest::suits)) : new int[0];
            // A node that does not suit now never will, so one walk finds all.
            for (int at = 0; at < nodes.length && placements.size() < tasks; at++) {
                if (fewest.suits(nodes[at])) {
                    List<ScoredPlacement> taken = takeOn(nodes[at], tasks - placements.size());
                    fewest.taken(nodes[at], taken.size());
                    placements.addAll(taken);
                }
            }
        }
        placements.addAll(take(scope, tasks - placements.size()));
        return placements;
    }

    /** Places up to this many tasks with devices on those nodes of their gang that are under no more pressure than any other. */
    List<ScoredPlacement> takeInUse(NodeSet scope, NodeSet ofGang, int tasks) {
        NodeSet own = ofGang.filter(scope::contains);
        if (shape.deviceCount() == 0 || isLimited() || own.size() == 0) {
            return List.of();
        }
        int best = scope.stream().map(node -> capacity.rank(node, shape)).min().orElseThrow();
        return take(own.filter(node -> capacity.rank(node, shape) == best), tasks);
    }

    /** Places up to this many tasks, and lets the caller name another node in place of each that the policy prefers. */
    List<ScoredPlacement> take(NodeSet scope, int tasks, IntUnaryOperator instead) {
        if (isLimited()) {
            return takeNodeByNode(scope, tasks, instead);
        }
        List<ScoredPlacement> placements = new ArrayList<>();
        while (placements.size() < tasks) {
            OptionalInt best = best(scope);
            // A power budget may refuse the node, and the placer then finds one that it allows.
            if (best.isEmpty()
                    || !(placements.addAll(takeOn(instead.applyAsInt(best.getAsInt()), 1))
                            || placements.addAll(take(scope, 1)))) {
                break;
            }
        }
        return placements;
    }

    /** Fills one node after another. Those that can be filled to the limit come first, so that the group gets the fewest nodes. */
    private List<ScoredPlacement> takeNodeByNode(NodeSet scope, int tasks, IntUnaryOperator instead) {
        List<ScoredPlacement> placements = new ArrayList<>();
        int[] nodes = placer.bestFirst(shape, belowLimit(scope));
        for (int at = 0; at < nodes.length && placements.size() < tasks; ) {
            int rest = tasks - placements.size();
            int node = nodes[at];
            if (allowedOn(node) == 0 || !fills(node, rest)) {
                at++;
                continue;
            }
            int other = instead.applyAsInt(node);
            if (other == node || !fills(other, rest) || !placements.addAll(takeOn(other, rest))) {
                placements.addAll(takeOn(node, rest));
                at++;
            }
        }
        for (int at = 0; at < nodes.length && placements.size() < tasks; at++) {
            placements.addAll(takeOn(nodes[at], tasks - placements.size()));
        }
        return placements;
    }

    private List<ScoredPlacement> takeOn(int node, int tasks) {
        List<ScoredPlacement> placements = placer.placeUpTo(shape, Math.min(tasks, allowedOn(node)), NodeSet.of(node));
        placements.forEach(placed -> count(node));
        return placements;
    }

    void undo(List<ScoredPlacement> placements) {
        placer.undo(placements);
        placements.forEach(
                placed -> tasksByNode.computeIfPresent(placed.node(), (node, count) -> count == 1 ? null : count - 1));
    }

    static NodeSet nodes(List<ScoredPlacement> placements) {
        return NodeSet.of(placements.stream().mapToInt(ScoredPlacement::node).toArray());
    }
}

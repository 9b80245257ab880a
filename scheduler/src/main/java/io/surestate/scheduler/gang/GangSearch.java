package io.surestate.scheduler.gang;

import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.placer.Placer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Searches placements for whole gangs, and puts adjacent ranks close together in the topology tree. It belongs to the
 * capacity's thread, and is invalid once the indices change.
 */
public final class GangSearch {
    private final ClusterCapacity capacity;
    private final Placer placer;
    private final Fabric fabric;
    private final SearchParts parts;

    public GangSearch(ClusterCapacity capacity, Placer placer, Fabric fabric) {
        this.capacity = capacity;
        this.placer = placer;
        this.fabric = fabric;
        this.parts = new SearchParts(capacity, placer, fabric);
    }

    /**
     * Takes resources for the whole gang, for the largest part that can start, or nothing. It spends no time on a {@link #reason}.
     *
     * @param scope the candidate nodes
     * @param consumables the available cluster-wide resources
     */
    public Optional<List<TaskPlacement>> find(GangRequest gang, NodeSet scope, ClusterConsumables consumables) {
        // On a full cluster, most searches end here.
        if (!placer.hasCandidates(gang.groups().get(0).shape(), scope)) {
            return Optional.empty();
        }
        return whole(gang, scope, consumables)
                .or(() -> gang.hasSpares() ? whole(gang.withoutSpares(), scope, consumables) : Optional.empty())
                .or(() -> gang.elastic() ? part(gang, scope, consumables) : Optional.empty());
    }

    /** Returns why a gang does not fit at its minimum size. */
    public String reason(GangRequest request, NodeSet scope, ClusterConsumables consumables) {
        GangRequest gang = request.smallest();
        String lacking = lacking(gang, consumables);
        return !lacking.isEmpty() && probeNodes(gang, scope)
                ? lacking
                : (lacking.isEmpty() ? "" : lacking + "; ") + new Explanation(capacity, fabric, scope, placer).of(gang);
    }

    /** Describes the insufficient cluster-wide resources, if any. */
    private static String lacking(GangRequest gang, ClusterConsumables consumables) {
        Map<String, Long> requests = gang.ofCluster();
        if (requests.isEmpty()) {
            return "";
        }
        return requests.entrySet().stream()
                .filter(request -> request.getValue() > consumables.free(request.getKey()))
                .map(request -> request.getKey() + ": " + request.getValue() + " (free: "
                        + consumables.free(request.getKey()) + " of " + consumables.total(request.getKey()) + ")")
                .collect(Collectors.joining("; "));
    }

    /** Places as much of an elastic gang as fits, maximizing one group after another. */
    private Optional<List<TaskPlacement>> part(GangRequest gang, NodeSet scope, ClusterConsumables consumables) {
        GangRequest sized = gang.smallest();
        if (!probe(sized, scope, consumables)) {
            return Optional.empty();
        }
        for (int group = 0; group < gang.groups().size(); group++) {
            GroupRequest request = gang.groups().get(group);
            int step = request.step();
            int at = group;
            GangRequest before = sized;
            int steps = Bisection.last(
                    request.fewest() / step,
                    request.count() / step + 1,
                    tried -> probe(before.with(at, tried * step), scope, consumables));
            sized = sized.with(group, steps * step);
        }
        return whole(sized, scope, consumables);
    }

    private boolean probe(GangRequest gang, NodeSet scope, ClusterConsumables consumables) {
        return lacking(gang, consumables).isEmpty() && probeNodes(gang, scope);
    }

    private boolean probeNodes(GangRequest gang, NodeSet scope) {
        Optional<List<TaskPlacement>> tasks = onNodes(gang, scope);
        tasks.ifPresent(parts::undo);
        return tasks.isPresent();
    }

    private Optional<List<TaskPlacement>> whole(GangRequest gang, NodeSet scope, ClusterConsumables consumables) {
        return lacking(gang, consumables).isEmpty() ? onNodes(gang, scope) : Optional.empty();
    }

    /** Counts the innermost domains of a placed gang's tasks. Spares do not count, nor do groups that need not be close. */
    public int span(GangRequest gang, List<TaskPlacement> tasks) {
        return gang.span(fabric, tasks);
    }

    /** A gang is rather split than put on nodes that are a last resort or in no domain. */
    private Optional<List<TaskPlacement>> onNodes(GangRequest gang, NodeSet scope) {
        JointSearch search = new JointSearch(parts, gang);
        GroupRequest first = gang.groups().get(0);
        if (!fabric.hasChoice()
                || gang.greedy()
                || (gang.groups().size() == 1 && (first.places() == 1 || !gang.packs(first)))) {
            return search.in(scope);
        }
        NodeSet any = gang.groups().size() == 1 ? placer.candidates(first.shape(), scope) : scope;
        NodeSet ordinary = any.filter(node -> capacity.node(node).penalty(first.shape()) < NodeRow.LAST_RESORT);
        NodeSet connected = ordinary.filter(fabric::isInDomain);
        return search.in(connected)
                .or(() -> ordinary.size() > connected.size() ? search.in(ordinary) : Optional.empty())
                .or(() -> any.size() > ordinary.size() ? search.in(any) : Optional.empty());
    }
}

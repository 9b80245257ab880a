package io.surestate.scheduler.gang;

import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.placer.ScoredPlacement;
import java.util.ArrayList;
import java.util.Comparator;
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
    private final NodeSet all;

    public GangSearch(ClusterCapacity capacity, Placer placer, Fabric fabric) {
        this.capacity = capacity;
        this.placer = placer;
        this.fabric = fabric;
        this.all = NodeSet.range(0, capacity.size());
    }

    /** Searches all nodes, without cluster-wide resources. */
    public GangResult place(GangRequest gang) {
        return place(gang, all, ClusterConsumables.NONE);
    }

    /**
     * Takes resources for the whole gang, for the largest part that can start, or nothing.
     *
     * @param scope the candidate nodes
     * @param consumables the available cluster-wide resources
     */
    public GangResult place(GangRequest gang, NodeSet scope, ClusterConsumables consumables) {
        return find(gang, scope, consumables)
                .<GangResult>map(GangResult.Placed::new)
                .orElseGet(() -> new GangResult.Waits(reason(gang, scope, consumables)));
    }

    /** Works like {@link #place}, but does not spend time on a reason. */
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
            int fits = request.fewest() / request.step();
            int tooMany = request.count() / request.step() + 1;
            while (tooMany - fits > 1) {
                int middle = (fits + tooMany) >>> 1;
                if (probe(sized.with(group, middle * request.step()), scope, consumables)) {
                    fits = middle;
                } else {
                    tooMany = middle;
                }
            }
            sized = sized.with(group, fits * request.step());
        }
        return whole(sized, scope, consumables);
    }

    private boolean probe(GangRequest gang, NodeSet scope, ClusterConsumables consumables) {
        return lacking(gang, consumables).isEmpty() && probeNodes(gang, scope);
    }

    private boolean probeNodes(GangRequest gang, NodeSet scope) {
        Optional<List<TaskPlacement>> tasks = onNodes(gang, scope);
        tasks.ifPresent(
                taken -> placer.undo(taken.stream().map(TaskPlacement::place).toList()));
        return tasks.isPresent();
    }

    private Optional<List<TaskPlacement>> whole(GangRequest gang, NodeSet scope, ClusterConsumables consumables) {
        return lacking(gang, consumables).isEmpty() ? onNodes(gang, scope) : Optional.empty();
    }

    private Optional<List<TaskPlacement>> onNodes(GangRequest gang, NodeSet scope) {
        for (NodeSet part : scopes(gang, scope)) {
            Optional<List<TaskPlacement>> tasks = groups(gang, part);
            if (tasks.isPresent()) {
                return tasks;
            }
        }
        return Optional.empty();
    }

    private List<NodeSet> scopes(GangRequest gang, NodeSet scope) {
        if (gang.topology().equals(Topology.getDefaultInstance())) {
            return List.of(scope);
        }
        GroupRequest first = gang.groups().get(0);
        return new CandidateDomains(fabric, new TaskCapacity(capacity, first.shape(), scope))
                .of(gang.topology(), scope, first.places());
    }

    private Optional<List<TaskPlacement>> groups(GangRequest gang, NodeSet scope) {
        List<ScoredPlacement> taken = new ArrayList<>();
        List<TaskPlacement> tasks = new ArrayList<>();
        for (GroupRequest group : gang.groups()) {
            Optional<List<ScoredPlacement>> placements = group(gang, group, scope);
            if (placements.isEmpty()) {
                placer.undo(taken);
                return Optional.empty();
            }
            taken.addAll(placements.get());
            tasks.addAll(ranked(group, placements.get()));
        }
        return Optional.of(tasks);
    }

    private Optional<List<ScoredPlacement>> group(GangRequest gang, GroupRequest group, NodeSet scope) {
        if (group.places() > 1 && !TaskCapacity.mayHold(capacity, group, placer.candidates(group.shape(), scope))) {
            return Optional.empty();
        }
        boolean nothingSaid = group.topology().equals(Topology.getDefaultInstance());
        boolean flat = fabric.levels().isEmpty() && gang.arrangement() == Arrangement.NEAR;
        boolean oneAnywhere = group.places() == 1 && scope.size() == capacity.size();
        if (nothingSaid && (flat || oneAnywhere || gang.arrangement() == Arrangement.ANY)) {
            return anywhere(group, scope);
        }
        return new GroupSearch(capacity, placer, fabric, group, scope, gang.arrangement()).in(scope);
    }

    /** Places a group without topology constraints, for which only the policy's order matters. */
    private Optional<List<ScoredPlacement>> anywhere(GroupRequest group, NodeSet scope) {
        List<ScoredPlacement> placements = scope.size() < capacity.size()
                ? placer.placeUpTo(group.shape(), group.places(), scope)
                : placer.placeUpTo(group.shape(), group.places());
        if (placements.size() < group.places()) {
            placer.undo(placements);
            return Optional.empty();
        }
        return Optional.of(placements);
    }

    private List<TaskPlacement> ranked(GroupRequest group, List<ScoredPlacement> placements) {
        List<ScoredPlacement> ordered = new ArrayList<>(placements);
        ordered.sort(Comparator.comparingInt(placement -> fabric.rank(placement.node())));
        // The last ranks of each slice are its spares; the slices of one domain are adjacent.
        int size = group.slice();
        int together = size + group.spares();
        List<TaskPlacement> tasks = new ArrayList<>(ordered.size());
        for (int at = 0; at < ordered.size(); at++) {
            int slice = at / together;
            int within = at % together;
            int index = within < size ? slice * size + within : group.count() + slice * group.spares() + within - size;
            tasks.add(new TaskPlacement(group.name(), index, ordered.get(at)));
        }
        return tasks;
    }
}

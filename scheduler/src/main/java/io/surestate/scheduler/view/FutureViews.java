package io.surestate.scheduler.view;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.PoolPhase;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.statemachine.pool.ExpectedNodes;
import io.surestate.statemachine.state.Amounts;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.PoolMembers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Builds views of a cluster after some allocations have ended. Tasks that are being stopped count as ended. Views after
 * the first are cheap, because only nodes that differ are built again. Not thread-safe.
 */
public final class FutureViews {
    private final ClusterState state;
    private final Map<String, List<Allocation>> planned = new LinkedHashMap<>();
    private final boolean freeFirst;
    private final List<NodeEntry> nodes;
    private final List<NodeOffer> unchanged;
    private final Map<String, Integer> positions = new LinkedHashMap<>();

    private record Version(NodeEntry entry, List<Allocation> planned, Set<String> ended, boolean freeFirst) {}

    /**
     * Prepares the views of one state.
     *
     * @param planned allocations with ids of their own that the state does not have yet
     * @param freeFirst whether a gang prefers nodes that are already free, or avoids them as far as it can
     */
    public FutureViews(ClusterState state, List<Allocation> planned, boolean freeFirst) {
        this(state, planned, freeFirst, Set.of());
    }

    /**
     * Prepares views that also have nodes which are not on yet.
     *
     * @param dormant the names of those nodes
     */
    public FutureViews(ClusterState state, List<Allocation> planned, boolean freeFirst, Set<String> dormant) {
        this.freeFirst = freeFirst;
        this.state = state;
        planned.forEach(allocation -> this.planned
                .computeIfAbsent(allocation.getNode(), node -> new ArrayList<>())
                .add(allocation));
        this.nodes = state.nodes().stream()
                .filter(entry ->
                        entry.schedulable() || dormant.contains(entry.node().getName()))
                .map(new ExpectedNodes(state)::next)
                .toList();
        this.unchanged = nodes.stream().map(entry -> offer(entry, Set.of())).toList();
        nodes.forEach(entry -> positions.put(entry.node().getName(), positions.size()));
    }

    /**
     * Counts how many of these sets of allocations must end, in their order, before the free cores, memory and devices
     * could hold one of the requests. With fewer, no search can succeed. It builds no row.
     *
     * @return one more than there are sets, if all of them do not suffice
     */
    public int fewestEnds(List<JobSpec> requests, List<Supplier<List<Allocation>>> ends) {
        List<TaskRoom> rooms = requests.stream().map(TaskRoom::new).toList();
        Totals[] free = new Totals[nodes.size()];
        Arrays.fill(free, Totals.NOTHING);
        ObjIntConsumer<Totals> add = (more, node) -> {
            rooms.forEach(room -> room.add(free[node], more));
            free[node] = free[node].plus(more);
        };
        for (int node = 0; node < free.length; node++) {
            add.accept(Totals.of(freeAtFirst(nodes.get(node))), node);
        }
        for (int count = 0; count < ends.size(); count++) {
            if (rooms.stream().anyMatch(TaskRoom::suffices)) {
                return count;
            }
            for (Allocation allocation : ends.get(count).get()) {
                Optional.ofNullable(positions.get(allocation.getNode()))
                        .ifPresent(node -> add.accept(Totals.of(allocation.getClaim()), node));
            }
        }
        return rooms.stream().anyMatch(TaskRoom::suffices) ? ends.size() : ends.size() + 1;
    }

    private Amounts freeAtFirst(NodeEntry entry) {
        if (!entry.schedulable()) {
            return entry.capacity();
        }
        boolean settled = !planned.containsKey(entry.node().getName());
        for (Allocation allocation : entry.allocations()) {
            settled &= allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND;
        }
        return settled ? entry.free() : entry.usableBeside(staying(entry, Set.of()));
    }

    private List<Allocation> staying(NodeEntry entry, Set<String> ended) {
        List<Allocation> staying = new ArrayList<>(entry.allocations());
        staying.addAll(planned.getOrDefault(entry.node().getName(), List.of()));
        staying.removeIf(allocation -> !stays(allocation, ended));
        return staying;
    }

    /** Returns the view without these allocations. */
    public PlacementView after(Collection<Allocation> ended) {
        Map<String, Set<String>> byNode = new LinkedHashMap<>();
        ended.forEach(allocation -> byNode.computeIfAbsent(allocation.getNode(), node -> new TreeSet<>())
                .add(allocation.getId()));
        List<NodeOffer> offers = new ArrayList<>(unchanged);
        byNode.forEach((node, ids) ->
                Optional.ofNullable(positions.get(node)).ifPresent(at -> offers.set(at, offer(nodes.get(at), ids))));
        return new PlacementView(
                state.revision(),
                offers,
                consumables(byNode),
                Reserved.NOTHING,
                PlacementViews.rules(state),
                DomainViews.after(
                        state,
                        ended,
                        planned.values().stream().flatMap(List::stream).toList()));
    }

    private NodeOffer offer(NodeEntry entry, Set<String> ended) {
        if (!entry.schedulable()) {
            return PlacementViews.dormantOffer(
                    entry, PoolMembers.phase(entry) == PoolPhase.POOL_PHASE_STARTING ? 0 : 1);
        }
        Node node = entry.node();
        List<Allocation> added = planned.getOrDefault(node.getName(), List.of());
        return new NodeOffer(
                node.getName(),
                new Version(entry, added, ended, freeFirst),
                node.getSpec().getDomainsList(),
                () -> {
                    List<Allocation> staying = staying(entry, ended);
                    boolean freeAlready = staying.size() == entry.allocations().size() + added.size();
                    return PlacementViews.row(entry, entry.usableBeside(staying))
                            .penalty(freeAlready == freeFirst ? 0 : 1)
                            .build();
                });
    }

    private static boolean stays(Allocation allocation, Set<String> ended) {
        boolean stopping = allocation.hasTask() && allocation.getState() == AllocationState.ALLOCATION_STATE_RELEASING;
        return !stopping && !ended.contains(allocation.getId());
    }

    private ClusterConsumables consumables(Map<String, Set<String>> ended) {
        if (state.meta().getCountablesCount() == 0) {
            return ClusterConsumables.NONE;
        }
        Map<String, Long> held = new TreeMap<>();
        Stream.concat(
                        state.takersOfCluster().stream(),
                        planned.values().stream().flatMap(List::stream))
                .filter(allocation -> stays(allocation, ended.getOrDefault(allocation.getNode(), Set.of())))
                .flatMap(allocation -> allocation.getClaim().getClusterCountablesList().stream())
                .forEach(consumable -> held.merge(consumable.getName(), consumable.getAmount(), Long::sum));
        return ClusterConsumables.of(state.consumables().offered(Amounts.NOTHING).stream()
                .map(use -> use.toBuilder()
                        .setFree(Math.max(0, use.getTotal() - held.getOrDefault(use.getName(), 0L)))
                        .build())
                .toList());
    }
}

package io.surestate.scheduler.view;

import io.surestate.api.v1.Allocation;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.statemachine.pool.ExpectedNodes;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.value.Amounts;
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
    private final List<FutureNode> nodes = new ArrayList<>();
    private final Map<String, Integer> positions;

    /**
     * Prepares the views of one state.
     *
     * @param planned allocations with ids of their own that the state does not have yet
     * @param freeFirst whether a gang prefers nodes that are already free, or avoids them as far as it can
     */
    public FutureViews(ClusterState state, List<Allocation> planned, boolean freeFirst) {
        this(state, planned, freeFirst, Set.of(), Optional.empty());
    }

    /**
     * Prepares views that also have nodes which are not on yet.
     *
     * @param dormant the names of those nodes
     * @param earlier views of any state, whose work on the nodes that are unchanged since then is reused
     */
    public FutureViews(
            ClusterState state,
            List<Allocation> planned,
            boolean freeFirst,
            Set<String> dormant,
            Optional<FutureViews> earlier) {
        this.state = state;
        planned.forEach(allocation -> this.planned
                .computeIfAbsent(allocation.getNode(), node -> new ArrayList<>())
                .add(allocation));
        List<FutureNode> known = earlier.map(views -> views.nodes).orElse(List.of());
        ExpectedNodes expected = new ExpectedNodes(state);
        boolean sameNames = earlier.isPresent();
        for (NodeEntry entry : state.nodes()) {
            FutureNode before = nodes.size() < known.size() ? known.get(nodes.size()) : null;
            List<Allocation> added = planned.isEmpty()
                    ? List.of()
                    : this.planned.getOrDefault(entry.node().getName(), List.of());
            if (before != null && before.isOf(entry, added, freeFirst)) {
                nodes.add(before);
            } else if (entry.schedulable() || dormant.contains(entry.node().getName())) {
                nodes.add(new FutureNode(expected.next(entry), added, freeFirst));
                sameNames &= before != null && before.name().equals(entry.node().getName());
            }
        }
        this.positions = sameNames && nodes.size() == known.size() ? earlier.orElseThrow().positions : positions(nodes);
    }

    private static Map<String, Integer> positions(List<FutureNode> nodes) {
        Map<String, Integer> positions = new LinkedHashMap<>();
        nodes.forEach(node -> positions.put(node.name(), positions.size()));
        return positions;
    }

    /**
     * Counts how many of these sets of allocations must end, in their order, before the free cores, memory and devices
     * could hold the gang. With fewer, no search can succeed. It builds no row.
     *
     * @return one more than there are sets, if all of them do not suffice
     */
    public int fewestEnds(PendingGang gang, List<? extends Supplier<List<Allocation>>> ends) {
        List<TaskRoom> rooms = gang.variants().stream()
                .map(spec -> new TaskRoom(spec, gang.domainsMax()))
                .toList();
        Totals[] free = new Totals[nodes.size()];
        Arrays.fill(free, Totals.NOTHING);
        ObjIntConsumer<Totals> add = (more, node) -> {
            rooms.forEach(room -> room.add(nodes.get(node).unchanged().domains(), free[node], more));
            free[node] = free[node].plus(more);
        };
        for (int node = 0; node < free.length; node++) {
            add.accept(nodes.get(node).free(), node);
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

    /** Returns the view without these allocations. */
    public PlacementView after(Collection<Allocation> ended) {
        Map<String, Set<String>> byNode = new LinkedHashMap<>();
        ended.forEach(allocation -> byNode.computeIfAbsent(allocation.getNode(), node -> new TreeSet<>())
                .add(allocation.getId()));
        List<NodeOffer> offers = new ArrayList<>(nodes.size());
        nodes.forEach(node -> offers.add(ended.isEmpty() ? node.unchanged() : node.later()));
        byNode.forEach((node, ids) -> Optional.ofNullable(positions.get(node))
                .ifPresent(at -> offers.set(at, nodes.get(at).after(ids))));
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

    private ClusterConsumables consumables(Map<String, Set<String>> ended) {
        if (state.meta().getCountablesCount() == 0) {
            return ClusterConsumables.NONE;
        }
        Map<String, Long> held = new TreeMap<>();
        Stream.concat(
                        state.takersOfCluster().stream(),
                        planned.values().stream().flatMap(List::stream))
                .filter(allocation -> FutureNode.stays(allocation, ended.getOrDefault(allocation.getNode(), Set.of())))
                .flatMap(allocation -> allocation.getClaim().getClusterCountablesList().stream())
                .forEach(consumable -> held.merge(consumable.getName(), consumable.getAmount(), Long::sum));
        return ClusterConsumables.of(state.consumables().offered(Amounts.NOTHING).stream()
                .map(use -> use.toBuilder()
                        .setFree(Math.max(0, use.getTotal() - held.getOrDefault(use.getName(), 0L)))
                        .build())
                .toList());
    }
}

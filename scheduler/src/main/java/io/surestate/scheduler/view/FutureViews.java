package io.surestate.scheduler.view;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Domain;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.statemachine.pool.ExpectedNodes;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.value.Amounts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds views of a cluster after some allocations have ended. Tasks that are being stopped count as ended. Views after
 * the first are cheap, because only nodes that differ are built again. Not thread-safe.
 */
public final class FutureViews {
    private final ClusterState state;
    private final Map<String, List<Allocation>> planned = new LinkedHashMap<>();
    /** Holds the nodes that take work, or will once they are on. */
    private final FutureNode[] nodes;

    /** Holds the {@link FutureNode#unchanged} offer of each of them. */
    private final NodeOffer[] unchanged;

    /** Holds the entry of each of them that later views may reuse, and is null for the others. */
    private final @Nullable NodeEntry[] reusable;

    private final List<Integer> dormantAt = new ArrayList<>();
    private final Map<String, Integer> positions;
    private final boolean freeFirst;

    /** Holds the allocations that {@link #commit} has ended. */
    private final List<Allocation> gone = new ArrayList<>();

    /**
     * Prepares the views of one state.
     *
     * @param planned allocations with ids of their own that the state does not have yet
     * @param freeFirst whether a gang prefers nodes that are already free, or avoids them as far as it can
     */
    public FutureViews(ClusterState state, List<Allocation> planned, boolean freeFirst) {
        this(state, List.copyOf(state.nodes()), planned, freeFirst, Set.of(), Optional.empty());
    }

    /**
     * Prepares views that also have nodes which are not on yet.
     *
     * @param entries the nodes of the state
     * @param dormant the names of those nodes
     * @param earlier views of any state, whose work on the nodes that are unchanged since then is reused
     */
    public FutureViews(
            ClusterState state,
            List<NodeEntry> entries,
            List<Allocation> planned,
            boolean freeFirst,
            Set<String> dormant,
            Optional<FutureViews> earlier) {
        this.state = state;
        planned.forEach(allocation -> this.planned
                .computeIfAbsent(allocation.getNode(), node -> new ArrayList<>())
                .add(allocation));
        this.freeFirst = freeFirst;
        FutureViews known =
                earlier.filter(views -> views.freeFirst == freeFirst).orElse(null);
        int knownCount = known == null ? 0 : known.nodes.length;
        FutureNode[] found = new FutureNode[entries.size()];
        NodeOffer[] offers = new NodeOffer[entries.size()];
        reusable = new NodeEntry[entries.size()];
        ExpectedNodes expected = new ExpectedNodes(state);
        boolean sameNames = known != null;
        int count = 0;
        for (NodeEntry entry : entries) {
            if (known != null && count < knownCount && isSame(known.reusable[count], entry)) {
                found[count] = known.nodes[count];
                offers[count] = known.unchanged[count];
                reusable[count++] = entry;
            } else if (entry.schedulable() || dormant.contains(entry.node().getName())) {
                found[count] = new FutureNode(expected.next(entry), freeFirst);
                offers[count] = found[count].unchanged();
                // A node that is off also depends on its pool.
                if (entry.schedulable()) {
                    reusable[count] = entry;
                } else {
                    dormantAt.add(count);
                }
                sameNames &= known != null
                        && count < knownCount
                        && known.nodes[count].name().equals(found[count].name());
                count++;
            }
        }
        nodes = Arrays.copyOf(found, count);
        unchanged = Arrays.copyOf(offers, count);
        positions = known != null && sameNames && count == knownCount ? known.positions : positions(nodes);
        this.planned.forEach((node, added) -> change(node, added, List.of()));
    }

    /** Makes all later views count these allocations as made, and those as ended. */
    public void commit(List<Allocation> made, List<Allocation> ended) {
        gone.addAll(ended);
        made.forEach(one -> planned.computeIfAbsent(one.getNode(), node -> new ArrayList<>())
                .add(one));
        Map<String, List<String>> endedIds = idsByNode(ended);
        Stream.concat(made.stream(), ended.stream())
                .map(Allocation::getNode)
                .distinct()
                .forEach(node ->
                        change(node, planned.getOrDefault(node, List.of()), endedIds.getOrDefault(node, List.of())));
    }

    private void change(String node, List<Allocation> added, List<String> ended) {
        Integer at = positions.get(node);
        if (at != null) {
            nodes[at] = nodes[at].with(added, ended);
            unchanged[at] = nodes[at].unchanged();
            reusable[at] = null;
        }
    }

    private static Map<String, List<String>> idsByNode(Collection<Allocation> allocations) {
        Map<String, List<String>> byNode = new LinkedHashMap<>();
        for (Allocation allocation : allocations) {
            byNode.computeIfAbsent(allocation.getNode(), node -> new ArrayList<>(2))
                    .add(allocation.getId());
        }
        return byNode;
    }

    /** What is free on a node before any further allocation has ended, in thousandths. */
    public record Free(String node, List<Domain> domains, long cpuMilli, long deviceMilli) {}

    /** Counts the nodes. */
    public int size() {
        return nodes.length;
    }

    /** Returns what is free on each node. */
    public Stream<Free> free() {
        return Arrays.stream(nodes)
                .map(node -> new Free(
                        node.name(),
                        node.unchanged().domains(),
                        node.free().cpuMilli(),
                        node.free().deviceMilli()));
    }

    /** Entries are immutable, and a look into each would cost more than all the rest. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean isSame(@Nullable NodeEntry one, NodeEntry other) {
        return one == other;
    }

    private static Map<String, Integer> positions(FutureNode[] nodes) {
        Map<String, Integer> positions = new LinkedHashMap<>();
        for (FutureNode node : nodes) {
            positions.put(node.name(), positions.size());
        }
        return positions;
    }

    /** Returns the positions of some nodes, for {@link #fewestEnds}. */
    public BitSet positionsOf(Predicate<String> names) {
        BitSet some = new BitSet(nodes.length);
        for (int at = 0; at < nodes.length; at++) {
            some.set(at, names.test(nodes[at].name()));
        }
        return some;
    }

    /**
     * Counts how many of these sets of allocations must end, in their order, before the free cores, memory and devices could hold the
     * gang. With fewer, no search can succeed. It builds no row.
     *
     * @param usable the positions of the nodes that the gang can use
     * @return one more than there are sets, if all of them do not suffice
     */
    public int fewestEnds(PendingGang gang, List<? extends Supplier<List<Allocation>>> ends, BitSet usable) {
        Sums sums = new Sums(gang, usable);
        for (int count = 0; count < ends.size(); count++) {
            if (sums.suffice()) {
                return count;
            }
            sums.change(ends.get(count).get(), Totals::plus);
        }
        return sums.suffice() ? ends.size() : ends.size() + 1;
    }

    /** Returns the positions of the sets of allocations that must end, because the sums could not hold the gang if only all others did. */
    public BitSet neededEnds(PendingGang gang, List<? extends Supplier<List<Allocation>>> ends, BitSet usable) {
        Sums sums = new Sums(gang, usable);
        ends.forEach(end -> sums.change(end.get(), Totals::plus));
        BitSet needed = new BitSet(ends.size());
        for (int at = 0; at < ends.size(); at++) {
            sums.change(ends.get(at).get(), Totals::minus);
            needed.set(at, !sums.suffice());
            sums.change(ends.get(at).get(), Totals::plus);
        }
        return needed;
    }

    /** Follows what is free for one gang on the usable nodes. */
    private final class Sums {
        private final TaskRoom[] rooms;
        private final Totals[] free = new Totals[nodes.length];
        private final BitSet usable;

        Sums(PendingGang gang, BitSet usable) {
            this.usable = usable;
            this.rooms = gang.variants().stream()
                    .map(spec -> new TaskRoom(spec, gang.domainsMax()))
                    .toArray(TaskRoom[]::new);
            for (int at = usable.nextSetBit(0); at >= 0; at = usable.nextSetBit(at + 1)) {
                free[at] = nodes[at].free();
                for (TaskRoom room : rooms) {
                    room.add(unchanged[at], Totals.NOTHING, free[at]);
                }
            }
        }

        /** Adds what the allocations hold to what is free, or subtracts it. */
        void change(List<Allocation> allocations, BinaryOperator<Totals> operation) {
            for (Allocation allocation : allocations) {
                Integer at = positions.get(allocation.getNode());
                if (at != null && usable.get(at)) {
                    Totals before = free[at];
                    free[at] = operation.apply(before, nodes[at].heldBy(allocation));
                    for (TaskRoom room : rooms) {
                        room.add(unchanged[at], before, free[at]);
                    }
                }
            }
        }

        boolean suffice() {
            for (TaskRoom room : rooms) {
                if (room.suffices()) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Returns the view without these allocations. */
    public PlacementView after(Collection<Allocation> ended) {
        NodeOffer[] offers = unchanged.clone();
        if (!ended.isEmpty()) {
            dormantAt.forEach(at -> offers[at] = nodes[at].later());
        }
        Map<String, List<String>> byNode = idsByNode(ended);
        byNode.forEach((node, ids) -> {
            Integer at = positions.get(node);
            if (at != null) {
                offers[at] = nodes[at].after(ids);
            }
        });
        return new PlacementView(
                state.revision(),
                Arrays.asList(offers),
                consumables(ended),
                PlacementViews.rules(state),
                DomainViews.after(
                        state,
                        state.domains().isEmpty() ? List.of() : withGone(ended),
                        planned.values().stream().flatMap(List::stream).toList()));
    }

    private List<Allocation> withGone(Collection<Allocation> ended) {
        return Stream.concat(gone.stream(), ended.stream()).toList();
    }

    private ClusterConsumables consumables(Collection<Allocation> further) {
        if (state.meta().getCountablesCount() == 0) {
            return ClusterConsumables.NONE;
        }
        Map<String, List<String>> ended = idsByNode(withGone(further));
        Map<String, Long> held = new TreeMap<>();
        Stream.concat(
                        state.takersOfCluster().stream(),
                        planned.values().stream().flatMap(List::stream))
                .filter(allocation -> FutureNode.stays(allocation, ended.getOrDefault(allocation.getNode(), List.of())))
                .flatMap(allocation -> allocation.getClaim().getClusterCountablesList().stream())
                .forEach(consumable -> held.merge(consumable.getName(), consumable.getAmount(), Long::sum));
        return ClusterConsumables.of(state.consumables().offered(Amounts.NOTHING).stream()
                .map(use -> use.toBuilder()
                        .setFree(Math.max(0, use.getTotal() - held.getOrDefault(use.getName(), 0L)))
                        .build())
                .toList());
    }
}

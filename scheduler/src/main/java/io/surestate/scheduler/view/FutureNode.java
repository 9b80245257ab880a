package io.surestate.scheduler.view;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.PoolPhase;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import io.surestate.statemachine.state.value.Amounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Offers one node as it will be after some of its allocations have ended. Not thread-safe. */
final class FutureNode {
    private static final int DORMANT_PENALTY = 1;
    private static final int OTHER_PENALTY = 2;

    private final NodeEntry entry;
    private final List<Allocation> planned;
    /** Holds the ids of the allocations that have ended in every offer. */
    private final Set<String> gone;

    private final boolean freeFirst;
    private final boolean schedulable;
    private final NodeOffer unchanged;
    private @Nullable Totals free;
    private final Map<String, Totals> held = new LinkedHashMap<>(2);

    /** These two hold the last offer that {@link #after} has made, since one pass mostly asks what the one before it did. */
    private List<String> lastEnded = List.of();

    private NodeOffer last;

    private record Version(
            NodeEntry entry, List<Allocation> planned, Set<String> gone, Set<String> ended, boolean freeFirst) {}

    FutureNode(NodeEntry entry, boolean freeFirst) {
        this(entry, List.of(), Set.of(), freeFirst);
    }

    private FutureNode(NodeEntry entry, List<Allocation> planned, Set<String> gone, boolean freeFirst) {
        this.gone = gone;
        this.entry = entry;
        this.planned = planned;
        this.freeFirst = freeFirst;
        this.schedulable = entry.schedulable();
        this.unchanged = offer(Set.of());
        this.last = unchanged;
    }

    /** Returns this node with allocations that the state does not have yet, and without those of some further ids. */
    FutureNode with(List<Allocation> added, List<String> ended) {
        Set<String> all = new TreeSet<>(gone);
        all.addAll(ended);
        return new FutureNode(entry, List.copyOf(added), all, freeFirst);
    }

    String name() {
        return unchanged.name();
    }

    /** Returns the offer before any allocation has ended. */
    NodeOffer unchanged() {
        return unchanged;
    }

    /**
     * Returns the offer for a start that waits for ends on other nodes. A node that is not on then ranks between free and busy
     * ones. If it came last, a reservation would move onto each node that a pool boots for a job beside it.
     */
    NodeOffer later() {
        return schedulable ? unchanged : PlacementViews.offerOnceBooted(entry, DORMANT_PENALTY);
    }

    /** Returns what is free before any allocation has ended. */
    Totals free() {
        if (free == null) {
            free = Totals.of(freeAmounts());
        }
        return free;
    }

    private Amounts freeAmounts() {
        if (!schedulable) {
            return entry.capacity();
        }
        boolean settled = planned.isEmpty() && gone.isEmpty();
        for (Allocation allocation : entry.allocations()) {
            settled &= allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND;
        }
        return settled ? entry.free() : entry.usableBeside(staying(Set.of()));
    }

    /** Returns what one of its allocations takes. */
    Totals heldBy(Allocation allocation) {
        return held.computeIfAbsent(allocation.getId(), id -> Totals.of(allocation.getClaim()));
    }

    /** Returns the offer without the allocations of these ids. */
    NodeOffer after(List<String> ended) {
        if (!ended.equals(lastEnded)) {
            lastEnded = ended;
            last = offer(new TreeSet<>(ended));
        }
        return last;
    }

    private NodeOffer offer(Set<String> ended) {
        if (!schedulable) {
            return PlacementViews.dormantOffer(
                    entry, PoolMembers.phase(entry) == PoolPhase.POOL_PHASE_STARTING ? 0 : 1);
        }
        Node node = entry.node();
        return new NodeOffer(
                node.getName(),
                new Version(entry, planned, gone, ended, freeFirst),
                node.getSpec().getDomainsList(),
                () -> {
                    List<Allocation> staying = staying(ended);
                    boolean freeAlready = staying.size() == entry.allocations().size() + planned.size();
                    return PlacementViews.row(entry, ended.isEmpty() ? freeAmounts() : entry.usableBeside(staying))
                            .penalty(freeAlready == freeFirst ? 0 : OTHER_PENALTY)
                            .build();
                });
    }

    private List<Allocation> staying(Set<String> ended) {
        List<Allocation> staying = new ArrayList<>(entry.allocations());
        staying.addAll(planned);
        staying.removeIf(allocation -> !stays(allocation, ended) || gone.contains(allocation.getId()));
        return staying;
    }

    static boolean stays(Allocation allocation, Collection<String> ended) {
        boolean stopping = allocation.hasTask() && allocation.getState() == AllocationState.ALLOCATION_STATE_RELEASING;
        return !stopping && !ended.contains(allocation.getId());
    }
}

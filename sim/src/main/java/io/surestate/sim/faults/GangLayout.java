package io.surestate.sim.faults;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Knows which healthy nodes of a replay run the gang's slices, and which are spare. As the scheduler does, it completes a slice in
 * its rack, or else moves it to the tightest rack that holds it. Not thread-safe.
 */
final class GangLayout {
    private final int gang;
    private final int sliceNodes;
    /** Each rack is the set of its spare nodes, in the order in which they became spare. */
    private final List<Set<String>> racks = new ArrayList<>();

    private final Map<String, Set<String>> rackOf = new HashMap<>();
    private final Map<String, Slice> sliceOf = new HashMap<>();
    private final Set<Slice> broken = new LinkedHashSet<>();
    private int healthy;

    private static final class Slice {
        final Set<String> nodes = new LinkedHashSet<>();
        Set<String> rack;

        Slice(Set<String> rack) {
            this.rack = rack;
        }
    }

    /** Fills the racks with the nodes in their order. All of them are spare until {@link #complete}. */
    GangLayout(List<String> nodes, FaultReplay.Racks sizes, int gang) {
        this.sliceNodes = sizes.sliceNodes();
        this.gang = gang;
        this.healthy = nodes.size();
        for (int first = 0; first < nodes.size(); first += sizes.nodes()) {
            Set<String> rack = new LinkedHashSet<>(nodes.subList(first, first + sizes.nodes()));
            rack.forEach(node -> rackOf.put(node, rack));
            racks.add(rack);
        }
        for (int slice = 0; slice < gang / sliceNodes; slice++) {
            broken.add(new Slice(racks.get(slice / sizes.slices())));
        }
    }

    boolean has(String node) {
        return rackOf.containsKey(node);
    }

    int members() {
        return sliceOf.size();
    }

    int spares() {
        return healthy - members();
    }

    /** Takes a node out of service, and returns whether it was a member. */
    boolean fail(String node) {
        healthy--;
        Objects.requireNonNull(rackOf.get(node)).remove(node);
        Slice slice = sliceOf.remove(node);
        if (slice != null) {
            slice.nodes.remove(node);
            broken.add(slice);
        }
        return slice != null;
    }

    void repair(String node) {
        healthy++;
        Objects.requireNonNull(rackOf.get(node)).add(node);
    }

    /** Replaces the missing members as far as possible, and returns whether the gang is whole. */
    boolean complete() {
        broken.removeIf(this::fill);
        if (healthy < gang) {
            return false;
        }
        // The rest of one broken slice may complete another, so all of them are freed first.
        broken.forEach(this::release);
        for (Iterator<Slice> next = broken.iterator(); next.hasNext(); next.remove()) {
            Optional<Set<String>> tightest =
                    racks.stream().filter(rack -> rack.size() >= sliceNodes).min(Comparator.comparingInt(Set::size));
            if (tightest.isEmpty()) {
                broken.forEach(this::fill);
                return false;
            }
            Slice slice = next.next();
            slice.rack = tightest.get();
            fill(slice);
        }
        return true;
    }

    private boolean fill(Slice slice) {
        for (Iterator<String> next = slice.rack.iterator();
                next.hasNext() && slice.nodes.size() < sliceNodes;
                next.remove()) {
            String node = next.next();
            slice.nodes.add(node);
            sliceOf.put(node, slice);
        }
        return slice.nodes.size() == sliceNodes;
    }

    private void release(Slice slice) {
        slice.nodes.forEach(sliceOf::remove);
        slice.rack.addAll(slice.nodes);
        slice.nodes.clear();
    }
}

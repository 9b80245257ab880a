package io.surestate.statemachine.state;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.statemachine.state.value.AllocationStates;
import io.surestate.statemachine.state.value.HeapSize;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/**
 * Secondary index of allocations: by hold, name, nominated job, spares of a job, use of cluster-wide resources, and the
 * cluster UUID and the name of an IMEX channel. Immutable.
 *
 * @param entries by owner, then by node, then by id
 * @param labelBytes is the estimated heap of the labels of all allocations
 */
record AllocationIndex(TreePSet<Entry> entries, long labelBytes) {
    static final AllocationIndex EMPTY = new AllocationIndex(TreePSet.empty(), 0);

    /** @param owner one of the keys below */
    record Entry(String owner, String node, String id) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            int byOwner = owner.compareTo(other.owner);
            int byNode = byOwner != 0 ? byOwner : node.compareTo(other.node);
            return byNode != 0 ? byNode : id.compareTo(other.id);
        }
    }

    static String ofHold(String hold) {
        return "hold/" + hold;
    }

    static String ofName(String tenant, String name) {
        return "name/" + tenant + "/" + name;
    }

    static String ofNominatedJob(String uid) {
        return "nominated/" + uid;
    }

    static String ofSpares(String jobUid) {
        return "spares/" + jobUid;
    }

    static String ofImexCluster(String domain) {
        return "imex/" + Supernodes.nvlinkCluster(domain);
    }

    static String ofImexName(String tenant, String name) {
        return "imex-name/" + tenant + "/" + name;
    }

    /** Allocations that use a cluster-wide resource. */
    static final String OF_CLUSTER = "cluster/";

    /** Those of them that are nominations. */
    static final String NOMINATED_OF_CLUSTER = "cluster-nominated/";

    private static List<String> keys(Allocation allocation) {
        boolean ofCluster = ConsumableTable.in(allocation);
        if (!ofCluster && !allocation.hasImexChannel()) {
            return owners(allocation);
        }
        List<String> keys = new ArrayList<>(owners(allocation));
        if (ofCluster) {
            keys.add(OF_CLUSTER);
            if (allocation.getState() == AllocationState.ALLOCATION_STATE_NOMINATED) {
                keys.add(NOMINATED_OF_CLUSTER);
            }
        }
        if (allocation.hasImexChannel()) {
            ImexChannels.domainsOf(allocation).forEach(domain -> keys.add(ofImexCluster(domain)));
        }
        if (!allocation.getImexChannel().getName().isEmpty()) {
            keys.add(ofImexName(
                    allocation.getTenant(), allocation.getImexChannel().getName()));
        }
        return keys;
    }

    /** The index keys of an allocation; a task's bound or releasing allocation has none. */
    private static List<String> owners(Allocation allocation) {
        boolean held = allocation.getState() == AllocationState.ALLOCATION_STATE_HELD;
        if (allocation.getOwnerCase() == Allocation.OwnerCase.NAME) {
            String name = ofName(allocation.getTenant(), allocation.getName());
            return held ? List.of(ofHold(allocation.getHold()), name) : List.of(name);
        }
        String uid = allocation.getTask().getJobUid();
        if (AllocationStates.isSpare(allocation)) {
            return List.of(ofSpares(uid));
        }
        if (held) {
            return List.of(ofHold(allocation.getHold()));
        }
        return allocation.getState() == AllocationState.ALLOCATION_STATE_NOMINATED
                ? List.of(ofNominatedJob(uid))
                : List.of();
    }

    AllocationIndex with(Allocation added) {
        TreePSet<Entry> more = entries;
        for (String owner : keys(added)) {
            more = more.plus(new Entry(owner, added.getNode(), added.getId()));
        }
        return new AllocationIndex(more, labelBytes + HeapSize.ofLabels(added.getLabelsList()));
    }

    /** Reindexes a changed allocation. */
    AllocationIndex with(Allocation before, Allocation now) {
        return keys(before).equals(keys(now)) ? this : without(before).with(now);
    }

    /** @param live its current version in the ledger */
    AllocationIndex without(Allocation live) {
        TreePSet<Entry> fewer = entries;
        for (String owner : keys(live)) {
            fewer = fewer.minus(new Entry(owner, live.getNode(), live.getId()));
        }
        return new AllocationIndex(fewer, labelBytes - HeapSize.ofLabels(live.getLabelsList()));
    }

    /** Returns the uids of the jobs with nominations, in order. It reads one entry of each. */
    List<String> nominatedJobs() {
        String prefix = ofNominatedJob("");
        List<String> uids = new ArrayList<>();
        Entry next = entries.ceiling(new Entry(prefix, "", ""));
        while (next != null && next.owner().startsWith(prefix)) {
            uids.add(next.owner().substring(prefix.length()));
            next = entries.ceiling(new Entry(next.owner() + '\0', "", ""));
        }
        return uids;
    }

    /**
     * Returns whether one of the owner's nodes passes the test. The search spreads from this node to both sides, so if n nodes cease to
     * pass one by one, in whichever order, the searches from each of them take n log n tests together.
     */
    boolean anyNodeAround(String owner, String node, Predicate<String> test) {
        Optional<String> above = nodeOf(owner, entries.ceiling(new Entry(owner, node, "")));
        Optional<String> below = nodeOf(owner, entries.lower(new Entry(owner, node, "")));
        while (above.isPresent() || below.isPresent()) {
            if (above.filter(test).isPresent() || below.filter(test).isPresent()) {
                return true;
            }
            above = above.flatMap(last -> nodeOf(owner, entries.ceiling(new Entry(owner, last + '\0', ""))));
            below = below.flatMap(last -> nodeOf(owner, entries.lower(new Entry(owner, last, ""))));
        }
        return false;
    }

    private static Optional<String> nodeOf(String owner, @Nullable Entry entry) {
        return Optional.ofNullable(entry)
                .filter(one -> one.owner().equals(owner))
                .map(Entry::node);
    }

    Collection<Entry> of(String owner) {
        return entries.subSet(new Entry(owner, "", ""), new Entry(owner + '\0', "", ""));
    }
}

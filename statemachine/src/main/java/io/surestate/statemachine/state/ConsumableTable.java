package io.surestate.statemachine.state;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.CountableUse;
import io.surestate.statemachine.state.value.Amounts;
import io.surestate.statemachine.state.value.ConsumableAmounts;
import io.surestate.statemachine.state.value.Invariants;
import io.surestate.statemachine.state.value.Shares;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Totals and usage of cluster-wide consumable resources, such as licences. Usage counts until an allocation is
 * released; nothing is free while usage exceeds the total. Immutable.
 */
public final class ConsumableTable {
    static final ConsumableTable NONE = new ConsumableTable(List.of(), Amounts.NOTHING, NodeTally.EMPTY, 0);

    private final List<Countable> counted;
    private final Amounts capacity;
    private final NodeTally tally;
    private final int takers;

    private ConsumableTable(List<Countable> counted, Amounts capacity, NodeTally tally, int takers) {
        this.counted = counted;
        this.capacity = capacity;
        this.tally = tally;
        this.takers = takers;
    }

    /** The same allocations, with other totals. */
    ConsumableTable counting(List<Countable> now) {
        return counted.equals(now) ? this : new ConsumableTable(now, amounts(ConsumableAmounts.of(now)), tally, takers);
    }

    ConsumableTable plus(Allocation allocation) {
        return in(allocation)
                ? new ConsumableTable(counted, capacity, tally.plus(allocation, of(allocation.getClaim())), takers + 1)
                : this;
    }

    ConsumableTable minus(Allocation allocation) {
        return in(allocation)
                ? new ConsumableTable(counted, capacity, tally.minus(allocation, of(allocation.getClaim())), takers - 1)
                : this;
    }

    private static Amounts amounts(ConsumableAmounts named) {
        return new Amounts(Shares.NONE, 0, Shares.NONE, named);
    }

    /** What a claim takes of the cluster. */
    public static Amounts of(Claim claim) {
        return claim.getClusterCountablesCount() == 0
                ? Amounts.NOTHING
                : amounts(ConsumableAmounts.of(claim.getClusterCountablesList()));
    }

    public static boolean in(Allocation allocation) {
        return allocation.getClaim().getClusterCountablesCount() > 0;
    }

    /** All consumable resources of a claim, node-local and cluster-wide, by name. */
    public static List<Countable> all(Claim claim) {
        return claim.getClusterCountablesCount() == 0
                ? claim.getCountablesList()
                : Stream.concat(claim.getCountablesList().stream(), claim.getClusterCountablesList().stream())
                        .sorted(Comparator.comparing(Countable::getName))
                        .toList();
    }

    /** The claim with its consumable resources split into node-local and cluster-wide. */
    public Claim assigned(Claim claim) {
        List<Countable> all = all(claim);
        if (all.isEmpty()) {
            return claim;
        }
        Claim.Builder assigned = claim.toBuilder().clearCountables().clearClusterCountables();
        for (Countable consumable : all) {
            if (counts(consumable.getName())) {
                assigned.addClusterCountables(consumable);
            } else {
                assigned.addCountables(consumable);
            }
        }
        return assigned.build();
    }

    /** Whether the resource is cluster-wide, which overrides node-local resources of that name. */
    public boolean counts(String name) {
        return counted.stream().anyMatch(consumable -> consumable.getName().equals(name));
    }

    /** The totals. */
    public Amounts capacity() {
        return capacity;
    }

    /** The amounts allocatable now. */
    public Amounts free() {
        return capacity.leftAfter(tally.taken());
    }

    /** What a nomination may claim. */
    public Amounts nominable() {
        return tally.nominable(capacity);
    }

    /** The amounts not in use, ignoring nominations. */
    public Amounts unoccupied() {
        return capacity.leftAfter(tally.occupied());
    }

    /** The capacity left for a live allocation after all others. */
    public Amounts capacityFor(Allocation allocation) {
        return capacity.leftAfter(tally.occupied().minus(of(allocation.getClaim())));
    }

    /** What would be free if these allocations, each HELD or BOUND, were gone. */
    public Amounts freeWithout(List<Allocation> gone) {
        Amounts left = tally.taken();
        for (Allocation allocation : gone) {
            left = left.minus(of(allocation.getClaim()));
        }
        return capacity.leftAfter(left);
    }

    /** Whether all nominations can eventually be bound; may be false after a total was lowered. */
    public boolean nominationsFit() {
        return tally.nominationsFit(capacity);
    }

    /** Usage by name, including resources that were removed but are still allocated. */
    public List<CountableUse> uses() {
        TreeSet<String> names = new TreeSet<>(held().names());
        counted.forEach(consumable -> names.add(consumable.getName()));
        Amounts free = free();
        return names.stream().map(name -> use(name, free)).toList();
    }

    /** The cluster-wide resources by name, with the given free amounts. */
    public List<CountableUse> offered(Amounts free) {
        return counted.stream()
                .map(consumable -> use(consumable.getName(), free))
                .toList();
    }

    private CountableUse use(String name, Amounts free) {
        return CountableUse.newBuilder()
                .setName(name)
                .setTotal(capacity.consumable(name))
                .setHeld(held().of(name))
                .setFree(free.consumable(name))
                .build();
    }

    /** The number of live allocations that use cluster-wide resources. */
    int takers() {
        return takers;
    }

    ConsumableAmounts held() {
        return tally.occupied().named();
    }

    /** Asserts that nothing is allocated twice. */
    void check(Allocation allocation, AllocationState before) {
        boolean nominated = allocation.getState() == AllocationState.ALLOCATION_STATE_NOMINATED;
        boolean fresh = before == AllocationState.ALLOCATION_STATE_UNSPECIFIED;
        boolean backed = before == AllocationState.ALLOCATION_STATE_NOMINATED && !nominated;
        if (fresh || backed) {
            Amounts there = backed ? unoccupied() : nominated ? nominable() : free();
            Invariants.check(
                    there.covers(of(allocation.getClaim())),
                    "no countable of the cluster is given twice: %s",
                    allocation.getId());
        }
    }
}

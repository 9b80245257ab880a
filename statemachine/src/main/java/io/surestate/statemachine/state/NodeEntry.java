package io.surestate.statemachine.state;

import io.surestate.api.DeviceCondition;
import io.surestate.api.Names;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.node.CordonedNodes;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.AttestationState;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatusOrBuilder;
import io.surestate.api.v1.Quarantine;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.value.AllocationStates;
import io.surestate.statemachine.state.value.Amounts;
import io.surestate.statemachine.state.value.Invariants;
import io.surestate.statemachine.state.value.Shares;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/**
 * A node with its allocations. Immutable. At each moment, per core, byte, device and link: capacity = free + held +
 * bound + releasing + nominated-free + quarantined, where nominated-free is what nominations claim beyond what is being
 * released, and quarantined is the unallocated share of a quarantined device. After hardware loss usage may exceed
 * capacity; then nothing is free.
 */
public final class NodeEntry {
    private final Node node;
    private final TreePMap<String, Allocation> allocations;
    private final Amounts capacity;
    private final NodeTally tally;
    private final Shares quarantine;
    private final Amounts free;

    private NodeEntry(
            Node node, TreePMap<String, Allocation> allocations, Amounts capacity, NodeTally tally, Shares quarantine) {
        this.node = node;
        this.allocations = allocations;
        this.capacity = capacity;
        this.tally = tally;
        this.quarantine = quarantine;
        this.free = capacity.leftAfter(tally.taken()).withoutDevices(quarantine);
    }

    static NodeEntry of(Node node) {
        return new NodeEntry(
                node, TreePMap.empty(), Amounts.capacity(node.getSpec()), NodeTally.EMPTY, quarantine(node));
    }

    /** The full capacity of each quarantined device. */
    static Shares quarantine(Node node) {
        if (node.getStatus().getQuarantinedCount() == 0) {
            return Shares.NONE;
        }
        int[] ordinals = node.getStatus().getQuarantinedList().stream()
                .mapToInt(Quarantine::getOrdinal)
                .toArray();
        int[] whole = new int[ordinals.length];
        Arrays.fill(whole, Amounts.WHOLE_MILLI);
        return Shares.adopt(ordinals, whole);
    }

    public Node node() {
        return node;
    }

    /** By id, which is by age. */
    public Collection<Allocation> allocations() {
        return allocations.values();
    }

    public Optional<Allocation> allocation(String id) {
        return Optional.ofNullable(allocations.get(id));
    }

    /** The node's total resources. */
    public Amounts capacity() {
        return capacity;
    }

    /** The resources that would be free with only these allocations, excluding quarantined devices. */
    public Amounts usableBeside(Collection<Allocation> staying) {
        Amounts held =
                staying.stream().map(alloc -> Amounts.of(alloc.getClaim())).reduce(Amounts.NOTHING, Amounts::plus);
        return capacity.leftAfter(held).withoutDevices(quarantine);
    }

    /** The devices that can be allocated when nothing else is: neither partitioned nor quarantined ones have a share. */
    public Shares usableDevices() {
        return capacity.withoutDevices(quarantine).devices();
    }

    /** Sum of what is HELD, BOUND or RELEASING, cores and devices that vanished included. */
    public Amounts occupied() {
        return tally.occupied();
    }

    /** The resources allocatable now. */
    public Amounts free() {
        return free;
    }

    /** What a nomination may claim: what is free, and what is being released and not claimed yet. */
    public Amounts nominable() {
        return tally.nominable(capacity).withoutDevices(quarantine);
    }

    /** Whether all nominations can eventually be bound; may be false after hardware loss. */
    public boolean nominationsFit() {
        return tally.nominationsFit(capacity);
    }

    /** What would be free if these allocations, of which the node has each as HELD or BOUND, were gone. */
    public Amounts freeWithout(Collection<Allocation> gone) {
        Amounts left = tally.taken();
        for (Allocation allocation : gone) {
            left = left.minus(Amounts.of(allocation.getClaim()));
        }
        return capacity.leftAfter(left).withoutDevices(quarantine);
    }

    /** The resources not in use, ignoring nominations. */
    public Amounts unoccupied() {
        return capacity.leftAfter(tally.occupied()).withoutDevices(quarantine);
    }

    /** Returns whether the nominations of this job here need more than is unoccupied. */
    public boolean isOccupiedFor(String jobUid) {
        return !unoccupied()
                .covers(allocations().stream()
                        .filter(one -> AllocationStates.isNomination(one)
                                && one.getTask().getJobUid().equals(jobUid))
                        .map(one -> Amounts.of(one.getClaim()))
                        .reduce(Amounts.NOTHING, Amounts::plus));
    }

    /** The capacity left for a live allocation after all others. */
    public Amounts capacityFor(Allocation allocation) {
        return capacity.leftAfter(tally.occupied().minus(Amounts.of(allocation.getClaim())));
    }

    public boolean quarantined(int ordinal) {
        return quarantine.has(ordinal);
    }

    /** Whether it has the condition for jobs that keep failing at start. */
    public boolean failsStarts() {
        return failsStarts(node.getStatus());
    }

    public static boolean failsStarts(NodeStatusOrBuilder status) {
        return status.getStartFailures().getSourcesCount() >= NodeLimits.START_FAILURES_MIN;
    }

    /** Cluster time at which the next probation ends, of a device or of a node that {@link #failsStarts()}; {@link Long#MAX_VALUE} = there is none. */
    public long probationEndsMillis() {
        return node.getStatus().getQuarantinedList().stream()
                .filter(quarantine -> quarantine.getUntilMillis() != 0 && !quarantine.getServed())
                .mapToLong(Quarantine::getUntilMillis)
                .reduce(
                        failsStarts() ? node.getStatus().getStartFailures().getUntilMillis() : Long.MAX_VALUE,
                        Math::min);
    }

    /** Whether something new may be placed here. */
    public boolean schedulable() {
        return schedulableAt(FeatureLevels.NEWEST);
    }

    /** The same by the rules of a feature level, which apply must follow. */
    public boolean schedulableAt(int level) {
        return !cordoned() && canRunTasksAt(level);
    }

    private boolean canRunTasksAt(int level) {
        return ready() && !diskFull() && !(level >= FeatureLevels.ENFORCED_LIMITS && lacksCgroups());
    }

    /** Whether its agent cannot enforce the limits of tasks, and must. */
    public boolean lacksCgroups() {
        return hasCondition(Names.CGROUPS_CONDITION);
    }

    /** Whether the disk is full. Such a node fails every task at once and would otherwise attract them all. */
    public boolean diskFull() {
        return hasCondition(Names.DISK_CONDITION);
    }

    private boolean hasCondition(String name) {
        return node.getStatus().getConditionsCount() > 0
                && node.getStatus().getConditionsList().stream()
                        .anyMatch(condition -> condition.getName().equals(name));
    }

    /** Its conditions under which tasks cannot use their accelerators. Those of a node that is off are outdated. */
    public List<DeviceCondition> deviceConditions() {
        return ready() ? DeviceCondition.of(node.getStatus()) : List.of();
    }

    /** Whether its present registration has an attestation verdict. The leader withdraws one that expires. */
    public boolean attested() {
        return node.getStatus().getAttestation().getState() == AttestationState.ATTESTATION_STATE_ATTESTED;
    }

    /** Whether its agent answers. */
    public boolean ready() {
        return node.getStatus().getState() == NodeState.NODE_STATE_READY;
    }

    /** Returns whether a job with {@code ignoreCordons} may start here. */
    public boolean schedulableIgnoringCordon() {
        return schedulableIgnoringCordonAt(FeatureLevels.NEWEST);
    }

    public boolean schedulableIgnoringCordonAt(int level) {
        return canRunTasksAt(level)
                && (!cordoned() || CordonedNodes.obstacle(node.getStatus()).isEmpty());
    }

    /** Whether the node is cordoned. */
    public boolean cordoned() {
        return node.getStatus().hasCordon();
    }

    /** Whether the node is draining. */
    public boolean draining() {
        return node.getStatus().getCordon().getDrain();
    }

    /** Whether an agent has ever registered under this name; otherwise the node is only planned. */
    public boolean registered() {
        return node.getStatus().getState() != NodeState.NODE_STATE_PLANNED;
    }

    public NodeUsage usage() {
        Amounts taken = tally.taken();
        return new NodeUsage(
                allocations.size(),
                taken.cores().totalMilli(),
                capacity.cores().totalMilli(),
                taken.memoryBytes(),
                capacity.memoryBytes(),
                taken.devices().totalMilli(),
                capacity.devices().totalMilli(),
                quarantine.size());
    }

    NodeTally tally() {
        return tally;
    }

    /** The same allocations on a changed node. */
    public NodeEntry with(Node changed) {
        Amounts has = changed.getSpec().equals(node.getSpec()) ? capacity : Amounts.capacity(changed.getSpec());
        return new NodeEntry(changed, allocations, has, tally, quarantine(changed));
    }

    /** Adds an allocation, which must fit, or updates one along an allowed transition. */
    NodeEntry with(Allocation allocation) {
        Optional<Allocation> before = allocation(allocation.getId());
        before.ifPresentOrElse(known -> checkMove(known, allocation), () -> checkFits(allocation));
        NodeTally rest = before.map(tally::minus).orElse(tally);
        return with(allocation, rest.plus(allocation));
    }

    private void checkFits(Allocation allocation) {
        boolean nominated = allocation.getState() == AllocationState.ALLOCATION_STATE_NOMINATED;
        Invariants.check(
                (nominated ? nominable() : free).covers(Amounts.of(allocation.getClaim())),
                "nothing is given twice: %s on %s",
                allocation.getId(),
                node.getName());
    }

    private void checkMove(Allocation from, Allocation to) {
        Invariants.check(from.getClaim().equals(to.getClaim()), "claim of %s never changes", to.getId());
        Invariants.check(from.getEpoch() == to.getEpoch(), "epoch of %s never changes", to.getId());
        Invariants.check(
                from.getState() == to.getState() || AllocationStates.mayBecome(from.getState(), to.getState()),
                "allocation %s goes from %s to %s",
                to.getId(),
                from.getState(),
                to.getState());
        boolean backed = from.getState() != AllocationState.ALLOCATION_STATE_NOMINATED
                || to.getState() == AllocationState.ALLOCATION_STATE_NOMINATED
                || unoccupied().covers(Amounts.of(to.getClaim()));
        Invariants.check(backed, "nomination %s gets what is free: %s", to.getId(), node.getName());
    }

    /** Adds stored allocations without a check: the node may have shrunk since they were made. */
    NodeEntry withLoaded(List<Allocation> stored) {
        TreeMap<String, Allocation> all = new TreeMap<>(allocations);
        NodeTally sums = tally;
        for (Allocation allocation : stored) {
            all.put(allocation.getId(), allocation);
            sums = sums.plus(allocation);
        }
        return new NodeEntry(node, TreePMap.fromSortedMap(all), capacity, sums, quarantine);
    }

    private NodeEntry with(Allocation allocation, NodeTally changed) {
        return new NodeEntry(node, allocations.plus(allocation.getId(), allocation), capacity, changed, quarantine);
    }

    /** Removes an allocation, given in the version that this node has. */
    NodeEntry without(Allocation live) {
        return new NodeEntry(node, allocations.minus(live.getId()), capacity, tally.minus(live), quarantine);
    }
}

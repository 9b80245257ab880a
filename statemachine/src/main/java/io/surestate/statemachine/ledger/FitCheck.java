package io.surestate.statemachine.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.SharedVolume;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.DomainTable;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.value.Amounts;
import io.surestate.statemachine.state.value.ConsumableAmounts;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Checks that a claim fits into the available resources, and names the current holder if it does not. */
final class FitCheck {
    static final String BEING_RELEASED = " (being released)";

    private final Conflicts conflicts;
    private final String firstOwnId;

    /** Allocations from the first own id on belong to this uncommitted plan and are never named as holders. */
    FitCheck(Conflicts conflicts, String firstOwnId) {
        this.conflicts = conflicts;
        this.firstOwnId = firstOwnId;
    }

    /** Adds a conflict for the first unavailable resource; returns true if the claim fits. */
    boolean check(Claim claim, NodeEntry node, Amounts available) {
        return cores(claim, node, available)
                && devices(claim, node, available)
                && memory(claim, node, available)
                && named(claim, node, available);
    }

    /** The same check for cluster-wide resources. */
    boolean ofCluster(Claim claim, ClusterState state, Amounts available) {
        for (Countable requested : claim.getClusterCountablesList()) {
            long free = available.consumable(requested.getName());
            if (free < requested.getAmount()) {
                Allocation holder = newest(
                        state.takersOfCluster(),
                        other -> other.getClaim().getClusterCountablesList().stream()
                                .anyMatch(held -> held.getName().equals(requested.getName())));
                conflicts.taken(
                        "",
                        requested.getName(),
                        new Conflicts.Amount(requested.getAmount(), free),
                        holder,
                        holder.getEpoch() == 0 ? state.revision() : holder.getEpoch());
                return false;
            }
        }
        return true;
    }

    /** Grants the allocation its power cap and pooled amounts, and makes the same check for budgets and fabric pools. */
    boolean ofDomains(
            ClusterState state,
            NodeEntry entry,
            Resources request,
            Allocation.Builder allocation,
            ToLongFunction<DomainAmount> available) {
        Node node = entry.node();
        DomainTable domains = state.domains();
        if (!DomainTable.grant(domains.of(node), node, request, allocation)) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_CLAIM,
                    node.getName(),
                    "node",
                    node.getName(),
                    "a member of a fabric pool of each requested type");
            return false;
        }
        if (domains.isEmpty()) {
            return true;
        }
        Allocation granted = allocation.build();
        Optional<DomainAmount> lacking = domains.lacking(state, List.of(granted), available);
        lacking.ifPresent(amount -> conflicts.taken(
                node.getName(),
                amount.label(),
                new Conflicts.Amount(amount.need(node, granted), available.applyAsLong(amount)),
                Allocation.getDefaultInstance(),
                state.revision()));
        return lacking.isEmpty();
    }

    /** Adds a conflict if a job needs a new shared volume, and its pool has no room. Nominations do not wait for that. */
    void ofSharedVolume(ClusterState state, Job job) {
        if (!job.getSpec().hasSharedVolume()
                || !job.getStatus().getSharedVolumeId().isEmpty()) {
            return;
        }
        SharedVolume volume = job.getSpec().getSharedVolume();
        String label = DomainAmount.poolLabel(volume.getPool());
        long free = state.domains().get(label).map(DomainAmount::free).orElse(0L);
        if (free < volume.getBytes()) {
            conflicts.taken(
                    "",
                    label,
                    new Conflicts.Amount(volume.getBytes(), free),
                    Allocation.getDefaultInstance(),
                    state.revision());
        }
    }

    private boolean cores(Claim claim, NodeEntry node, Amounts available) {
        for (CoreShare core : claim.getCoresList()) {
            int id = core.getCoreId();
            if (available.cores().milli(id) < core.getMilli()) {
                return taken(
                        node, "core " + id, core.getMilli(), available.cores().milli(id), a -> holdsCore(a, id));
            }
        }
        return true;
    }

    private boolean devices(Claim claim, NodeEntry node, Amounts available) {
        for (DeviceShare device : claim.getDevicesList()) {
            int ordinal = device.getOrdinal();
            if (available.devices().milli(ordinal) >= device.getMilli()) {
                continue;
            }
            if (node.quarantined(ordinal)) {
                conflicts.quarantined(node.node().getName(), ordinal);
                return false;
            }
            int free = available.devices().milli(ordinal);
            return taken(node, "device " + ordinal, device.getMilli(), free, a -> holdsDevice(a, ordinal));
        }
        return true;
    }

    private boolean memory(Claim claim, NodeEntry node, Amounts available) {
        return available.memoryBytes() >= claim.getMemoryBytes()
                || taken(
                        node,
                        "memory",
                        claim.getMemoryBytes(),
                        available.memoryBytes(),
                        a -> a.getClaim().getMemoryBytes() > 0);
    }

    private boolean named(Claim claim, NodeEntry node, Amounts available) {
        for (Map.Entry<String, Long> requested :
                ConsumableAmounts.of(claim).byName().entrySet()) {
            String name = requested.getKey();
            long free = available.named().of(name);
            if (free < requested.getValue()) {
                return taken(node, name, requested.getValue(), free, a -> holds(a, name));
            }
        }
        return true;
    }

    private boolean taken(NodeEntry node, String what, long requested, long free, Predicate<Allocation> holds) {
        Allocation holder = newest(node.allocations(), holds);
        long since = holder.getEpoch() == 0 ? node.node().getRevision() : holder.getEpoch();
        String mark = holder.getState() == AllocationState.ALLOCATION_STATE_RELEASING ? BEING_RELEASED : "";
        conflicts.taken(node.node().getName(), what + mark, new Conflicts.Amount(requested, free), holder, since);
        return false;
    }

    /** The newest holder: no more has been free since it was allocated. */
    private Allocation newest(Collection<Allocation> allocations, Predicate<Allocation> holds) {
        return allocations.stream()
                .filter(holds)
                .filter(allocation -> allocation.getId().compareTo(firstOwnId) < 0)
                .max(Comparator.comparing(Allocation::getId))
                .orElse(Allocation.getDefaultInstance());
    }

    private static boolean holdsCore(Allocation allocation, int core) {
        return allocation.getClaim().getCoresList().stream().anyMatch(share -> share.getCoreId() == core);
    }

    private static boolean holdsDevice(Allocation allocation, int ordinal) {
        return allocation.getClaim().getDevicesList().stream().anyMatch(share -> share.getOrdinal() == ordinal);
    }

    private static boolean holds(Allocation allocation, String name) {
        return ConsumableAmounts.of(allocation.getClaim()).of(name) > 0;
    }
}

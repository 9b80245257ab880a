package io.surestate.statemachine.state;

import com.google.protobuf.Message;
import io.surestate.api.PowerDraw;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.FabricPool;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Resources;
import io.surestate.statemachine.state.value.Invariants;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import org.pcollections.TreePMap;

/**
 * The power budgets and fabric pools, with their use. It is derived from them and from the nodes, allocations and jobs, and is
 * not stored. Immutable.
 *
 * @param byLabel budgets first, each kind by name
 */
public record DomainTable(TreePMap<String, DomainAmount> byLabel) {
    static final DomainTable EMPTY = new DomainTable(TreePMap.empty());

    /** Counts everything. */
    static DomainTable of(ResourceTable resources, Collection<NodeEntry> nodes, Collection<JobEntry> jobs) {
        DomainTable table = EMPTY;
        for (KindCase kind : List.of(KindCase.BUDGET, KindCase.FABRICPOOL)) {
            for (Message object : resources.of(kind, Message.class).values()) {
                table = table.with(object, nodes, jobs);
            }
        }
        return table;
    }

    /** False = the change leaves the table as it is. */
    boolean follows(Change change) {
        return !byLabel.isEmpty() || change instanceof Change.ResourcePut;
    }

    /** The table after a change that led from one state to the other. */
    DomainTable after(Change change, ClusterState before, ClusterState after) {
        if (change instanceof Change.ResourcePut put && isAmount(put.kind())) {
            return with(put.object(), after.nodes(), after.jobs());
        }
        if (change instanceof Change.ResourceDeleted deleted && isAmount(deleted.kind())) {
            return new DomainTable(
                    byLabel.minus(DomainAmount.of(deleted.object()).label()));
        }
        if (change instanceof Change.AllocationPut put) {
            return allocationChanged(put.allocation(), before, after);
        }
        if (change instanceof Change.AllocationRemoved removed) {
            return allocationChanged(removed.allocation(), before, after);
        }
        if (change instanceof Change.JobPut put) {
            return jobChanged(put.job(), before, after);
        }
        if (change instanceof Change.JobFinished finished) {
            return jobChanged(finished.job(), before, after);
        }
        if (change instanceof Change.NodePut put) {
            return nodeChanged(put.node().getName(), before, after);
        }
        return change instanceof Change.NodeRemoved removed ? nodeChanged(removed.name(), before, after) : this;
    }

    private static boolean isAmount(KindCase kind) {
        return kind == KindCase.BUDGET || kind == KindCase.FABRICPOOL;
    }

    private DomainTable with(Message object, Collection<NodeEntry> nodes, Collection<JobEntry> jobs) {
        DomainAmount amount = DomainAmount.of(object);
        if (amount.isShared()) {
            for (JobEntry job : jobs) {
                amount = amount.plus(amount.loadOf(job), 1);
            }
        }
        for (NodeEntry node : nodes) {
            amount = amount.plus(amount.loadOf(node), 1);
        }
        return new DomainTable(byLabel.plus(amount.label(), amount));
    }

    private DomainTable allocationChanged(Allocation changed, ClusterState before, ClusterState after) {
        Node node = after.node(changed.getNode()).orElseThrow().node();
        return changed(
                before.allocation(changed.getNode(), changed.getId()),
                after.allocation(changed.getNode(), changed.getId()),
                (amount, allocation) -> DomainAmount.Load.of(allocation.getState(), amount.charge(node, allocation)));
    }

    private DomainTable jobChanged(Job job, ClusterState before, ClusterState after) {
        return job.getSpec().hasSharedVolume()
                ? changed(before.job(job.getUid()), after.job(job.getUid()), DomainAmount::loadOf)
                : this;
    }

    private DomainTable nodeChanged(String name, ClusterState before, ClusterState after) {
        return changed(before.node(name), after.node(name), DomainAmount::loadOf);
    }

    private <T> DomainTable changed(
            Optional<T> before, Optional<T> after, BiFunction<DomainAmount, T, DomainAmount.Load> load) {
        TreePMap<String, DomainAmount> changed = byLabel;
        for (DomainAmount amount : byLabel.values()) {
            DomainAmount.Load was = before.map(old -> load.apply(amount, old)).orElse(DomainAmount.Load.NONE);
            DomainAmount.Load is = after.map(now -> load.apply(amount, now)).orElse(DomainAmount.Load.NONE);
            if (!was.equals(is)) {
                changed = changed.plus(amount.label(), amount.plus(was, -1).plus(is, 1));
            }
        }
        return new DomainTable(changed);
    }

    public boolean isEmpty() {
        return byLabel.isEmpty();
    }

    public Collection<DomainAmount> all() {
        return byLabel.values();
    }

    public Optional<DomainAmount> get(String label) {
        return Optional.ofNullable(byLabel.get(label));
    }

    /** The budgets and pools of which a node is a member. */
    public List<DomainAmount> of(Node node) {
        return isEmpty()
                ? List.of()
                : all().stream().filter(amount -> amount.hasMember(node)).toList();
    }

    /**
     * Adds the power cap and the pooled amounts with which a task starts. Under a budget it starts at the lowest cap that
     * it allows.
     *
     * @param ofNode what {@link #of} gives
     * @return false if the node has no pool of a requested type, or is no member of the pool of the shared volume
     */
    public static boolean grant(
            List<DomainAmount> ofNode, Node node, Resources request, Allocation.Builder allocation) {
        boolean budgeted = !ofNode.isEmpty() && ofNode.stream().anyMatch(DomainAmount::isBudget);
        if (budgeted || request.getPower().getMaxWatts() > 0) {
            PowerDraw draw = new PowerDraw(node.getSpec(), allocation.getClaim());
            long watts = budgeted ? draw.floor(request.getPower()) : draw.cap(request.getPower());
            if (watts > 0) {
                allocation
                        .getPowerCapBuilder()
                        .setWatts(watts)
                        .setChargedWatts(watts)
                        .setRevision(allocation.getEpoch());
            }
        }
        return (!request.hasSharedVolume()
                        || reaches(ofNode, request.getSharedVolume().getPool()))
                && pooled(ofNode, FabricPoolType.FABRIC_POOL_TYPE_MEMORY, request.getPooledMemoryBytes(), allocation)
                && pooled(ofNode, FabricPoolType.FABRIC_POOL_TYPE_STORAGE, request.getPooledStorageBytes(), allocation);
    }

    private static boolean reaches(List<DomainAmount> ofNode, String sharedPool) {
        return ofNode.stream()
                .anyMatch(amount -> amount.isShared() && amount.label().equals(DomainAmount.poolLabel(sharedPool)));
    }

    private static boolean pooled(
            List<DomainAmount> ofNode, FabricPoolType type, long bytes, Allocation.Builder allocation) {
        if (bytes == 0) {
            return true;
        }
        for (DomainAmount amount : ofNode) {
            if (amount.object() instanceof FabricPool pool && pool.getType() == type) {
                allocation
                        .addPooledBuilder()
                        .setPool(pool.getName())
                        .setType(type)
                        .setBytes(bytes);
                return true;
            }
        }
        return false;
    }

    /** What these allocations need together, by label; no zeros. */
    public SortedMap<String, Long> needs(ClusterState state, Collection<Allocation> allocations) {
        SortedMap<String, Long> needs = new TreeMap<>();
        for (DomainAmount amount : all()) {
            for (Allocation allocation : allocations) {
                long need = state.node(allocation.getNode())
                        .map(entry -> amount.need(entry.node(), allocation))
                        .orElse(0L);
                if (need > 0) {
                    needs.merge(amount.label(), need, (sum, more) -> Math.min(Long.MAX_VALUE / 2, sum + more));
                }
            }
        }
        return needs;
    }

    /** The first amount of which less is available than these allocations need. */
    public Optional<DomainAmount> lacking(
            ClusterState state, Collection<Allocation> allocations, ToLongFunction<DomainAmount> available) {
        if (byLabel.isEmpty()) {
            return Optional.empty();
        }
        SortedMap<String, Long> needs = needs(state, allocations);
        return needs.keySet().stream()
                .flatMap(label -> get(label).stream())
                .filter(amount -> needs.getOrDefault(amount.label(), 0L) > available.applyAsLong(amount))
                .findFirst();
    }

    /** Asserts that an allocation which is new, or was nominated, takes only what is there. */
    void check(ClusterState state, Allocation now) {
        Optional<Allocation> before = state.allocation(now.getNode(), now.getId());
        boolean nominated = now.getState() == AllocationState.ALLOCATION_STATE_NOMINATED;
        boolean bound = !nominated
                && before.filter(old -> old.getState() == AllocationState.ALLOCATION_STATE_NOMINATED)
                        .isPresent();
        // One that is new and releasing only continues the charge of an allocation that has just ended.
        if ((before.isEmpty() && now.getState() != AllocationState.ALLOCATION_STATE_RELEASING) || bound) {
            Invariants.check(
                    lacking(
                                    state,
                                    List.of(now),
                                    bound
                                            ? DomainAmount::unoccupied
                                            : nominated ? DomainAmount::nominable : DomainAmount::free)
                            .isEmpty(),
                    "no budget or fabric pool is exceeded: %s",
                    now.getId());
        }
    }

    /** Whether both have the same budgets and pools, however they are used. */
    @SuppressWarnings("ReferenceEquality")
    public boolean definesSameAs(DomainTable other) {
        return byLabel == other.byLabel
                || (byLabel.size() == other.byLabel.size()
                        && all().stream()
                                .allMatch(amount -> other.get(amount.label())
                                        .filter(same -> same.object() == amount.object())
                                        .isPresent()));
    }
}

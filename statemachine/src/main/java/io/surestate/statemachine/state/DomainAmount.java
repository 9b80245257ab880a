package io.surestate.statemachine.state;

import com.google.protobuf.Message;
import io.surestate.api.LabelSelector;
import io.surestate.api.PowerDraw;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.CoolingState;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.FabricPool;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.Members;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.PooledAmount;
import io.surestate.api.v1.PowerBudget;
import io.surestate.api.v1.SharedVolume;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One power budget or fabric pool, with what its nodes and their allocations take of it. Immutable.
 *
 * @param label such as {@code budget rack-7}
 * @param object a {@link PowerBudget} or a {@link FabricPool}
 * @param load of its nodes
 */
public record DomainAmount(String label, Message object, List<Domain> domains, LabelSelector selector, Load load) {
    /** What an unrated node's allocations would be charged; more than any budget has. */
    public static final long UNKNOWN = 1L << 40;

    /** These agents would give each task a volume of its own. */
    private static final Pattern BEFORE_SHARED_VOLUMES = Pattern.compile("0\\.[1-8]\\..*");

    /**
     * Watts or bytes.
     *
     * @param idle taken by the nodes themselves
     * @param active by allocations that are held or bound
     */
    public record Load(long idle, long active, long releasing, long nominated, int nodes, int unrated) {
        static final Load NONE = new Load(0, 0, 0, 0, 0, 0);

        Load plus(Load other, int sign) {
            return new Load(
                    idle + sign * other.idle,
                    active + sign * other.active,
                    releasing + sign * other.releasing,
                    nominated + sign * other.nominated,
                    nodes + sign * other.nodes,
                    unrated + sign * other.unrated);
        }

        static Load of(AllocationState state, long amount) {
            return switch (state) {
                case ALLOCATION_STATE_NOMINATED -> new Load(0, 0, 0, amount, 0, 0);
                case ALLOCATION_STATE_RELEASING -> new Load(0, 0, amount, 0, 0, 0);
                default -> new Load(0, amount, 0, 0, 0, 0);
            };
        }
    }

    static DomainAmount of(Message object) {
        return object instanceof PowerBudget budget
                ? of(budgetLabel(budget.getName()), object, budget.getMembers())
                : of(poolLabel(((FabricPool) object).getName()), object, ((FabricPool) object).getMembers());
    }

    private static DomainAmount of(String label, Message object, Members members) {
        return new DomainAmount(
                label, object, members.getDomainList(), LabelSelector.of(members.getNodeSelectorList()), Load.NONE);
    }

    public static String budgetLabel(String name) {
        return "budget " + name;
    }

    public static String poolLabel(String name) {
        return "fabricpool " + name;
    }

    public boolean isBudget() {
        return object instanceof PowerBudget;
    }

    public boolean hasMember(Node node) {
        return !node.getId().isEmpty()
                && node.getSpec().getDomainsList().containsAll(domains)
                && selector.matches(node.getName(), node.getSpec())
                && (isBudget() || node.getSpec().getAttachesPools())
                && !(isShared()
                        && BEFORE_SHARED_VOLUMES
                                .matcher(node.getStatus().getAgentVersion())
                                .matches());
    }

    /** Whether it is a pool of shared volumes, which are charged to jobs and not to tasks. */
    public boolean isShared() {
        return object instanceof FabricPool pool && pool.getType() == FabricPoolType.FABRIC_POOL_TYPE_SHARED;
    }

    /** What the shared volume of a live job takes. */
    Load loadOf(JobEntry entry) {
        SharedVolume volume = entry.job().getSpec().getSharedVolume();
        return !entry.job().getStatus().getSharedVolumeId().isEmpty() && label.equals(poolLabel(volume.getPool()))
                ? Load.of(AllocationState.ALLOCATION_STATE_BOUND, volume.getBytes())
                : Load.NONE;
    }

    DomainAmount plus(Load more, int sign) {
        return more.equals(Load.NONE)
                ? this
                : new DomainAmount(label, object, domains, selector, load.plus(more, sign));
    }

    /** What a node and its allocations take. */
    Load loadOf(NodeEntry entry) {
        Node node = entry.node();
        Load sum = Load.NONE;
        if (hasMember(node)) {
            sum = new Load(idle(node), 0, 0, 0, 1, isBudget() && !PowerDraw.isRated(node.getSpec()) ? 1 : 0);
        } else if (isBudget()) {
            return sum;
        }
        for (Allocation allocation : entry.allocations()) {
            sum = sum.plus(Load.of(allocation.getState(), charge(node, allocation)), 1);
        }
        return sum;
    }

    /** What a member takes while it is on, without its allocations. */
    public long idle(Node member) {
        if (!(object instanceof PowerBudget budget)) {
            return 0;
        }
        return PowerDraw.isRated(member.getSpec())
                ? PowerDraw.idleWatts(member.getSpec())
                : budget.getUnratedNodeWatts();
    }

    /** What an allocation on this node takes. A pool's amount stays charged if the node ceases to be a member. */
    public long charge(Node node, Allocation allocation) {
        if (object instanceof FabricPool pool) {
            long bytes = 0;
            for (PooledAmount amount : allocation.getPooledList()) {
                boolean counts = amount.getVolume().isEmpty() || amount.getCharged();
                bytes += counts && amount.getPool().equals(pool.getName()) ? amount.getBytes() : 0;
            }
            return bytes;
        }
        if (!hasMember(node)) {
            return 0;
        }
        // At least one watt, so that nothing starts in a budget that is exceeded.
        return Math.max(1, PowerDraw.isRated(node.getSpec()) ? PowerDraw.charged(node.getSpec(), allocation) : 0);
    }

    /** What has to be available for an allocation to start. */
    public long need(Node node, Allocation allocation) {
        if (!(object instanceof PowerBudget budget)) {
            return charge(node, allocation);
        }
        if (!hasMember(node)) {
            return 0;
        }
        boolean unknown = !PowerDraw.isRated(node.getSpec()) && budget.getUnratedNodeWatts() == 0;
        return unknown ? UNKNOWN : charge(node, allocation);
    }

    /** The limit in effect, or the capacity. */
    public long total() {
        if (object instanceof PowerBudget budget) {
            boolean fault = budget.getStatus().getCooling() == CoolingState.COOLING_STATE_FAULT;
            return fault ? budget.getEmergencyLimitWatts() : budget.getLimitWatts();
        }
        return ((FabricPool) object).getCapacityBytes();
    }

    /** What allocations may take together; negative if the nodes alone take too much. */
    public long allocatable() {
        return total() - load.idle - (object instanceof PowerBudget budget ? budget.getReservedWatts() : 0);
    }

    /** By how much more is taken than there is; negative = by how much less. */
    public long excess() {
        return load.active + load.releasing - allocatable();
    }

    public boolean isStale() {
        return object instanceof PowerBudget budget
                && budget.getStatus().getCooling() == CoolingState.COOLING_STATE_STALE;
    }

    /** What is left beside allocations that take this much. */
    public long beside(long taken) {
        return isStale() ? 0 : Math.max(0, allocatable() - taken);
    }

    /** What a new allocation may take. */
    public long free() {
        return beside(load.active + Math.max(load.releasing, load.nominated));
    }

    /** What a nomination may take. */
    public long nominable() {
        return beside(load.active + load.nominated);
    }

    /** What a nomination that is bound may take. */
    public long unoccupied() {
        return beside(load.active + load.releasing);
    }

    /** Whether all nominations can be bound once what is being released is free. */
    public boolean nominationsFit() {
        return load.nominated <= beside(load.active);
    }

    /** Such as {@code 700 W}. */
    public String format(long amount) {
        return isBudget() ? amount + " W" : amount % (1 << 30) == 0 ? (amount >> 30) + "Gi" : amount + " bytes";
    }
}

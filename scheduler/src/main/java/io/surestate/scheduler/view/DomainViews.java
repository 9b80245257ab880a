package io.surestate.scheduler.view;

import io.surestate.api.WaitReasons;
import io.surestate.api.node.AttachConditions;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.FabricPool;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.PowerBudget;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.capacity.DomainAccount;
import io.surestate.scheduler.capacity.DomainOffers;
import io.surestate.statemachine.pool.ExpectedNodes;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.DomainTable;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/** The budgets and fabric pools of a state, charged by the ledger's own rules. Not thread-safe. */
public final class DomainViews implements DomainOffers {
    /** This label stands for a fabric pool that a node needs and does not have. */
    private static final String NO_POOL = "fabricpool";

    /** This label, with the name of a node after it, stands for a fabric pool that the node cannot attach or detach now. */
    private static final String UNREACHABLE = "fabricpool-of ";

    private final ClusterState state;
    private final ToLongFunction<DomainAmount> available;
    private final UnaryOperator<NodeEntry> expected;
    private final Predicate<NodeEntry> unpowered;
    private final boolean heedsConditions;
    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final Map<String, List<DomainAmount>> byNode = new LinkedHashMap<>();

    private DomainViews(
            ClusterState state,
            ToLongFunction<DomainAmount> available,
            UnaryOperator<NodeEntry> expected,
            Predicate<NodeEntry> unpowered,
            boolean heedsConditions) {
        this.heedsConditions = heedsConditions;
        this.state = state;
        this.available = available;
        this.expected = expected;
        this.unpowered = unpowered;
    }

    public static Optional<DomainOffers> of(ClusterState state, ToLongFunction<DomainAmount> available) {
        return Optional.of(
                new DomainViews(state, available, new ExpectedNodes(state)::next, entry -> !entry.registered(), true));
    }

    /**
     * Returns the offers for a caller that chooses which nodes are on.
     *
     * @param unpowered the nodes whose idle power is part of what is available, and is charged to their first task
     */
    public static DomainViews switching(
            ClusterState state,
            ToLongFunction<DomainAmount> available,
            ExpectedNodes expected,
            Predicate<NodeEntry> unpowered) {
        return new DomainViews(state, available, expected::next, unpowered, true);
    }

    /**
     * Returns the code for a job that waits for a budget or fabric pool. It is empty if that is reserved for another
     * job, or does not exist.
     */
    public static Optional<WaitReason> waitReason(ClusterState state, DomainAccount.Shortage shortage) {
        return state.domains()
                .get(shortage.label())
                .filter(amount -> !shortage.reserved())
                .map(amount -> amount.object() instanceof PowerBudget budget
                        ? WaitReasons.of(WaitCode.WAIT_CODE_POWER_BUDGET, budget.getName())
                        : WaitReasons.of(WaitCode.WAIT_CODE_FABRIC_POOL, ((FabricPool) amount.object()).getName()));
    }

    /**
     * Returns the offers for the feasibility check. They ignore budgets, which change from day to day, so a job waits
     * for one instead of being refused.
     */
    static Optional<DomainOffers> ofHardware(ClusterState state, ExpectedNodes expected) {
        return Optional.of(new DomainViews(
                state,
                amount -> amount.isBudget() ? Long.MAX_VALUE : amount.total(),
                expected::declared,
                entry -> false,
                false));
    }

    /**
     * Returns the offers once these allocations and those being released have ended, and the planned ones have started.
     */
    static Optional<DomainOffers> after(
            ClusterState state, Collection<Allocation> ended, Collection<Allocation> planned) {
        Map<String, Long> freed = state.domains()
                .needs(
                        state,
                        ended.stream()
                                .filter(allocation ->
                                        allocation.getState() != AllocationState.ALLOCATION_STATE_RELEASING)
                                .toList());
        Map<String, Long> added = state.domains().needs(state, planned);
        return of(
                state,
                amount -> amount.beside(Math.max(
                        0,
                        amount.load().active()
                                + amount.load().nominated()
                                + added.getOrDefault(amount.label(), 0L)
                                - freed.getOrDefault(amount.label(), 0L))));
    }

    /**
     * Returns the allocations of a placement, with the power caps and pooled amounts that a commit would grant, and ids
     * of their own.
     */
    public static List<Allocation> allocations(ClusterState state, GangPlacement gang) {
        List<Allocation> allocations = new ArrayList<>();
        for (Placement placement : gang.getPlacementsList()) {
            Allocation.Builder allocation = Allocation.newBuilder()
                    .setId(gang.getJobUid() + "/" + allocations.size())
                    .setNode(placement.getNode())
                    .setClaim(state.consumables().assigned(placement.getClaim()));
            if (!state.domains().isEmpty()) {
                Node node = state.node(placement.getNode()).orElseThrow().node();
                state.job(gang.getJobUid())
                        .flatMap(job -> job.group(placement.getGroup()))
                        .ifPresent(group ->
                                DomainTable.grant(state.domains().of(node), node, group.getResources(), allocation));
            }
            allocations.add(allocation.build());
        }
        return allocations;
    }

    @Override
    public boolean limits(Resources request) {
        return !state.domains().isEmpty() || AttachConditions.concern(request);
    }

    @Override
    public Map<String, Long> needs(String name, Claim claim, Resources request) {
        Node node = node(name);
        Allocation.Builder granted = Allocation.newBuilder().setClaim(claim);
        if (!DomainTable.grant(amountsOf(name), node, request, granted)) {
            return Collections.singletonMap(NO_POOL, 1L);
        }
        if (AttachConditions.concern(request)
                && heedsConditions
                && attachCondition(name).isPresent()) {
            return Collections.singletonMap(UNREACHABLE + name, 1L);
        }
        Allocation allocation = granted.build();
        Map<String, Long> needs = new TreeMap<>();
        amountsOf(name).forEach(amount -> needs.put(amount.label(), amount.need(node, allocation)));
        if (request.hasSharedVolume()) {
            needs.put(
                    DomainAmount.poolLabel(request.getSharedVolume().getPool()),
                    request.getSharedVolume().getBytes());
        }
        needs.values().removeIf(need -> need == 0);
        return Collections.unmodifiableMap(needs);
    }

    @Override
    public Map<String, Long> startup(String name) {
        Map<String, Long> watts = new TreeMap<>();
        if (state.node(name).filter(unpowered).isEmpty()) {
            return watts;
        }
        amountsOf(name).stream()
                .filter(DomainAmount::isBudget)
                .forEach(budget -> watts.put(budget.label(), budget.idle(node(name))));
        return watts;
    }

    /** Returns whether a budget would let nothing start on the node, because it does not know what the node draws. */
    public boolean lacksRating(String name) {
        return amountsOf(name).stream()
                .anyMatch(amount -> amount.need(node(name), Allocation.getDefaultInstance()) >= DomainAmount.UNKNOWN);
    }

    /** A node that is switched off will boot without its conditions. */
    private Optional<NodeCondition> attachCondition(String name) {
        return state.node(name)
                .filter(NodeEntry::ready)
                .flatMap(entry -> AttachConditions.of(entry.node().getStatus()));
    }

    private Node node(String name) {
        return nodes.computeIfAbsent(
                name,
                first -> state.node(name)
                        .map(expected)
                        .map(ExpectedNodes::asRegistered)
                        .orElse(Node.getDefaultInstance()));
    }

    private List<DomainAmount> amountsOf(String name) {
        return byNode.computeIfAbsent(name, first -> state.domains().of(node(name)));
    }

    @Override
    public boolean concerns(String label, String node) {
        return label.equals(NO_POOL)
                || label.equals(UNREACHABLE + node)
                || amountsOf(node).stream().anyMatch(amount -> amount.label().equals(label));
    }

    @Override
    public boolean exists(String label) {
        return state.domains().get(label).isPresent();
    }

    @Override
    public boolean isPerGang(String label) {
        return state.domains().get(label).filter(DomainAmount::isShared).isPresent();
    }

    @Override
    public long available(String label) {
        return state.domains().get(label).map(available::applyAsLong).orElse(0L);
    }

    @Override
    public String shortage(String label, long needed, long left) {
        if (label.startsWith(UNREACHABLE)) {
            String node = label.substring(UNREACHABLE.length());
            NodeCondition condition = attachCondition(node).orElseThrow();
            return "pooled memory or storage: node " + node + " would fit, but has the condition " + condition.getName()
                    + " (" + condition.getReason() + ")";
        }
        Optional<DomainAmount> known = state.domains().get(label);
        if (known.isEmpty()) {
            return "pooled memory or storage: a node that fits is in no fabric pool of that type, or has no attach hook";
        }
        DomainAmount amount = known.get();
        if (amount.object() instanceof PowerBudget budget) {
            if (needed >= DomainAmount.UNKNOWN) {
                return label
                        + ": a node has no power rating (expected: power.base in its agent's file, or the budget's unratedNode)";
            }
            if (!budget.getStatus().getReason().isEmpty()) {
                return label + ": cooling unit " + budget.getCoolingUnit() + ": "
                        + budget.getStatus().getReason();
            }
        }
        return label + ": " + amount.format(needed) + " (free: " + amount.format(Math.max(0, left)) + " of "
                + amount.format(amount.total()) + ")";
    }
}

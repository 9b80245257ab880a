package io.surestate.scheduler.autoscale;

import io.surestate.api.v1.PoolPhase;
import io.surestate.scheduler.view.DomainViews;
import io.surestate.statemachine.pool.ExpectedNodes;
import io.surestate.statemachine.pool.ScalePoolHandler;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Shares the power budgets among the nodes that pools may switch. Waiting jobs come first; an empty node stays on only with what
 * they leave. Single use.
 */
final class PoolPower {
    private final ClusterState state;
    private final DomainViews domains;
    /** Maps each budget to the idle power of the nodes that are on and could be switched off. */
    private final Map<String, Long> reclaimable = new TreeMap<>();
    /** Maps each budget to the power that a node which starts now may draw. */
    private final Map<String, Long> headroom = new TreeMap<>();
    /** Maps each budget to the power that is left for nodes which no waiting job needs. */
    private final Map<String, Long> left = new TreeMap<>();

    PoolPower(ClusterState state, List<PoolView> pools, ExpectedNodes expected) {
        this.state = state;
        this.domains = DomainViews.switching(state, this::available, expected, this::isSwitchable);
        budgets().forEach(budget -> headroom.put(budget.label(), budget.free()));
        if (headroom.isEmpty()) {
            return;
        }
        for (PoolView pool : pools) {
            for (NodeEntry entry : pool.members()) {
                if (entry.registered()) {
                    idle(entry).forEach((label, watts) -> reclaimable.merge(label, watts, Long::sum));
                } else if (PoolMembers.phase(entry) == PoolPhase.POOL_PHASE_STARTING) {
                    charge(headroom, idle(entry));
                }
            }
        }
    }

    private Stream<DomainAmount> budgets() {
        return state.domains().all().stream().filter(DomainAmount::isBudget);
    }

    private boolean isSwitchable(NodeEntry entry) {
        return !entry.registered() || ScalePoolHandler.mayStop(state, entry);
    }

    private long available(DomainAmount amount) {
        DomainAmount.Load load = amount.load();
        return amount.beside(load.active()
                + Math.max(load.releasing(), load.nominated())
                - reclaimable.getOrDefault(amount.label(), 0L));
    }

    /** Returns the budgets and fabric pools as they would be if all empty nodes were off. */
    DomainViews domains() {
        return domains;
    }

    /**
     * Records what the waiting jobs have left of each budget. While a budget has no cooling reading, no node starts and
     * none has to stop.
     */
    void placed(ToLongFunction<String> leftByJobs) {
        budgets()
                .forEach(budget -> left.put(
                        budget.label(), budget.isStale() ? Long.MAX_VALUE : leftByJobs.applyAsLong(budget.label())));
    }

    /**
     * Charges the idle power of a node that no waiting job needs. Returns false, and charges nothing, if a budget lacks
     * it.
     */
    boolean tryKeepOn(NodeEntry entry) {
        return tryCharge(left, entry);
    }

    /**
     * Charges the idle power of a node that starts now, beside all that are still on. Returns false, and charges
     * nothing, if a budget lacks it.
     */
    boolean tryStart(NodeEntry entry) {
        return tryCharge(headroom, entry);
    }

    private boolean tryCharge(Map<String, Long> from, NodeEntry entry) {
        if (from.isEmpty()) {
            return true;
        }
        Map<String, Long> idle = idle(entry);
        long least = entry.registered() ? 0 : 1;
        boolean fits = idle.entrySet().stream()
                .allMatch(need -> Math.max(least, need.getValue()) <= from.getOrDefault(need.getKey(), 0L));
        if (fits) {
            charge(from, idle);
        }
        return fits;
    }

    private Map<String, Long> idle(NodeEntry entry) {
        return domains.startup(entry.node().getName());
    }

    private static void charge(Map<String, Long> from, Map<String, Long> watts) {
        watts.forEach((label, amount) -> from.merge(label, -amount, Long::sum));
    }
}

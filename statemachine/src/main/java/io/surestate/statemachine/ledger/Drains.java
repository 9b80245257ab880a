package io.surestate.statemachine.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Cordon;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.Evacuation;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Enforces drain deadlines: stops the work remaining on a node, whether or not it fits elsewhere. */
public final class Drains {
    private Drains() {}

    /** Whether a draining node still has work at its deadline. */
    public static boolean anyDue(ClusterState state, long timeMillis) {
        return state.cordonedNodes().stream()
                .filter(entry -> isDue(entry, timeMillis))
                .anyMatch(entry -> entry.allocations().stream().anyMatch(one -> mustLeave(state, one)));
    }

    /** Whether any drain deadline is pending. */
    public static boolean anyPending(ClusterState state, long timeMillis) {
        return state.cordonedNodes().stream()
                .filter(entry -> entry.node().getStatus().getCordon().getDeadlineMillis() > timeMillis)
                .anyMatch(entry -> !entry.allocations().isEmpty());
    }

    /** The stop reason for tasks on a draining node. */
    public static String reason(NodeEntry drained) {
        String why = drained.node().getStatus().getCordon().getReason();
        return "node " + drained.node().getName() + " is drained" + (why.isEmpty() ? "" : ": " + why);
    }

    /** Evicts named allocations and gangs past the deadline; a bounded number of owners per Tick. */
    public static void endDue(StateTransaction txn, int limit) {
        TreeMap<String, List<Allocation>> owners = new TreeMap<>();
        txn.state().cordonedNodes().stream()
                .filter(entry -> isDue(entry, txn.timeMillis()))
                .flatMap(entry -> entry.allocations().stream())
                .filter(one -> mustLeave(txn.state(), one))
                .forEach(allocation -> owners.computeIfAbsent(owner(allocation), any -> new ArrayList<>())
                        .add(allocation));
        owners.values().stream().limit(limit).forEach(allocations -> end(txn, allocations));
    }

    /** On this node. */
    private static String owner(Allocation allocation) {
        return allocation.getNode() + "/"
                + (allocation.hasTask() ? allocation.getTask().getJobUid() : allocation.getId());
    }

    private static void end(StateTransaction txn, List<Allocation> allocations) {
        Allocation first = allocations.get(0);
        String reason = reason(txn.state().node(first.getNode()).orElseThrow()) + "; its deadline is over";
        if (!first.hasTask()) {
            txn.move(first, AllocationState.ALLOCATION_STATE_RELEASING, "evicted: " + reason);
            return;
        }
        JobEntry gang = txn.state().job(first.getTask().getJobUid()).orElseThrow();
        Evacuation.now(
                txn,
                allocations.stream()
                        .map(allocation -> gang.task(
                                        allocation.getTask().getGroup(),
                                        allocation.getTask().getIndex())
                                .orElseThrow())
                        .toList(),
                reason);
    }

    private static boolean isDue(NodeEntry entry, long timeMillis) {
        Cordon cordon = entry.node().getStatus().getCordon();
        return cordon.getDrain() && cordon.getDeadlineMillis() != 0 && cordon.getDeadlineMillis() <= timeMillis;
    }

    private static boolean mustLeave(ClusterState state, Allocation allocation) {
        return allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND
                && !Cordons.areIgnoredBy(state, allocation.getTask().getJobUid());
    }
}

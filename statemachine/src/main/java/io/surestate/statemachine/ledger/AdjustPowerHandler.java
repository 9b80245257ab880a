package io.surestate.statemachine.ledger;

import io.surestate.api.PowerDraw;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.BudgetStatus;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.PowerCap;
import io.surestate.api.v1.Task;
import io.surestate.log.v1.AdjustPower;
import io.surestate.log.v1.CapChange;
import io.surestate.log.v1.CoolingChange;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.PowerEviction;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.Evacuation;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.List;
import java.util.Optional;

/** Applies what the leader's power controller decided. Whatever has become stale since, or would exceed a budget, is skipped. */
public final class AdjustPowerHandler {
    public Outcome decide(StateTransaction txn, AdjustPower command) {
        if (!txn.hasLevel(FeatureLevels.DOMAIN_AMOUNTS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.DOMAIN_AMOUNTS);
        }
        command.getCoolingList().forEach(change -> cooling(txn, change));
        command.getCapsList()
                .forEach(change -> txn.state()
                        .allocation(change.getNode(), change.getAllocationId())
                        .filter(allocation -> allocation.getPowerCap().getRevision() == change.getSeenRevision())
                        .ifPresent(allocation -> cap(txn, allocation, change)));
        command.getEvictionsList().forEach(eviction -> evict(txn, eviction));
        return Outcomes.accepted();
    }

    private static void cooling(StateTransaction txn, CoolingChange change) {
        Optional.ofNullable(ResourceKinds.BUDGET.in(txn.state()).get(change.getBudget()))
                .filter(budget -> !budget.getCoolingUnit().isEmpty())
                .ifPresent(budget -> txn.add(ResourceKinds.BUDGET.change(budget.toBuilder()
                        .setStatus(BudgetStatus.newBuilder()
                                .setCooling(change.getState())
                                .setReason(change.getReason()))
                        .setRevision(txn.index())
                        .build())));
    }

    private static void cap(StateTransaction txn, Allocation before, CapChange change) {
        Node node = txn.state().node(before.getNode()).orElseThrow().node();
        long highest = new PowerDraw(node.getSpec(), before.getClaim()).highestCap();
        PowerCap old = before.hasPowerCap()
                ? before.getPowerCap()
                : PowerCap.newBuilder().setChargedWatts(highest).build();
        boolean ordered = change.getWatts() != old.getWatts();
        // A new order is not enforced yet, so it frees nothing.
        long charged = Math.max(change.getWatts(), ordered ? old.getChargedWatts() : change.getChargedWatts());
        Allocation.Builder after = before.toBuilder();
        after.getPowerCapBuilder()
                .setWatts(change.getWatts())
                .setChargedWatts(charged)
                .setRevision(ordered ? txn.index() : old.getRevision());
        boolean exceeds = ordered
                && txn.state().domains().of(node).stream()
                        .anyMatch(amount ->
                                amount.charge(node, after.build()) - amount.charge(node, before) > amount.free());
        if (change.getWatts() > 0 && !exceeds) {
            txn.put(after);
        }
    }

    private static void evict(StateTransaction txn, PowerEviction eviction) {
        Optional<DomainAmount> budget = txn.state().domains().get(DomainAmount.budgetLabel(eviction.getBudget()));
        List<Task> tasks = txn.state().job(eviction.getJobUid()).stream()
                .filter(entry ->
                        ReadyReplicas.stopProblem(txn.state(), entry.job()).isEmpty())
                .flatMap(entry -> entry.tasks().stream())
                .filter(task -> txn.state()
                        .allocation(task.getNode(), task.getAllocationId())
                        .filter(allocation -> allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND)
                        .isPresent())
                .filter(task -> budget.filter(amount -> amount.excess() > 0
                                && amount.hasMember(txn.state()
                                        .node(task.getNode())
                                        .orElseThrow()
                                        .node()))
                        .isPresent())
                .toList();
        if (!tasks.isEmpty()) {
            Evacuation.now(txn, tasks, "budget " + eviction.getBudget() + " is exceeded");
        }
    }
}

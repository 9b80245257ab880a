package io.surestate.statemachine.resource;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.limits.BudgetLimits;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.PowerBudget;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.pool.ExpectedNodes;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import java.util.Optional;
import java.util.function.Function;

/** Power budgets. Lowering one stops nothing by itself: the leader lowers caps and moves jobs. */
public final class BudgetKind extends ResourceKind<PowerBudget> {
    BudgetKind() {
        super(KindCase.BUDGET, PowerBudget.class, PowerBudget.parser(), PowerBudget::getName, BudgetLimits.BUDGETS_MAX);
    }

    @Override
    public PowerBudget admit(PowerBudget budget) {
        long limit = budget.getLimitWatts();
        require(Names.subdomainProblem("name", budget.getName()));
        require(Ranges.problem("limit (watts)", limit, 1, BudgetLimits.WATTS_MAX));
        require(Ranges.problem("reserved (watts)", budget.getReservedWatts(), 0, limit));
        require(Ranges.problem("unratedNode (watts)", budget.getUnratedNodeWatts(), 0, BudgetLimits.PART_WATTS_MAX));
        require(Ranges.problem("emergencyLimit (watts)", budget.getEmergencyLimitWatts(), 0, limit));
        if (!budget.getCoolingUnit().isEmpty()) {
            require(Names.subdomainProblem("coolingUnit", budget.getCoolingUnit()));
        }
        return budget.toBuilder()
                .setMembers(MembersAdmission.admit(budget.getMembers()))
                .clearStatus()
                .clearRevision()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
    }

    @Override
    public boolean limitsNominations() {
        return true;
    }

    /** Applying a file again does not end an emergency. */
    @Override
    protected PowerBudget merge(
            StateTransaction txn, Caller caller, Optional<PowerBudget> before, PowerBudget admitted) {
        return before.filter(old -> old.hasStatus() && old.getCoolingUnit().equals(admitted.getCoolingUnit()))
                .map(old -> admitted.toBuilder().setStatus(old.getStatus()).build())
                .orElse(admitted);
    }

    @Override
    public Optional<PowerBudget> visible(ClusterState state, PowerBudget budget, String tenant) {
        return visibleIn(state, tenant).apply(budget);
    }

    @Override
    public Function<PowerBudget, Optional<PowerBudget>> visibleIn(ClusterState state, String tenant) {
        ExpectedNodes expected = new ExpectedNodes(state);
        return budget -> Optional.of(withStatus(state, expected, budget));
    }

    private static PowerBudget withStatus(ClusterState state, ExpectedNodes expected, PowerBudget budget) {
        PowerBudget.Builder shown = budget.toBuilder();
        state.domains()
                .get(DomainAmount.budgetLabel(budget.getName()))
                .ifPresent(amount -> shown.getStatusBuilder()
                        .setChargedWatts(amount.total() + amount.excess())
                        .setFreeWatts(amount.free())
                        .setExcessWatts(Math.max(0, amount.excess()))
                        .setNodes(amount.load().nodes())
                        .setOffNodes(expected.offMembers(amount))
                        .setUnratedNodes(amount.load().unrated()));
        return shown.build();
    }
}

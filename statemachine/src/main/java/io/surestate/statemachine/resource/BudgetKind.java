package io.surestate.statemachine.resource;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.limits.BudgetLimits;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.PowerBudget;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.DomainAmount;
import java.util.Optional;

/** Power budgets. Lowering one stops nothing by itself: the leader lowers caps and moves jobs. */
public final class BudgetKind extends DomainAmountKind<PowerBudget> {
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
    String label(PowerBudget budget) {
        return DomainAmount.budgetLabel(budget.getName());
    }

    @Override
    PowerBudget withStatus(PowerBudget budget, DomainAmount amount, int offNodes) {
        PowerBudget.Builder shown = budget.toBuilder();
        shown.getStatusBuilder()
                .setChargedWatts(amount.total() + amount.excess())
                .setFreeWatts(amount.free())
                .setExcessWatts(Math.max(0, amount.excess()))
                .setNodes(amount.load().nodes())
                .setOffNodes(offNodes)
                .setUnratedNodes(amount.load().unrated());
        return shown.build();
    }
}

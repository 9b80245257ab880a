package io.surestate.statemachine.ledger;

import io.surestate.api.v1.Plan;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;

/** Commits a plan of any scheduler. */
public final class CommitPlanHandler {
    public Outcome decide(StateTransaction txn, Caller caller, CommitPlan command) {
        Plan plan = command.getPlan();
        return PlanCommit.refusal(txn, plan)
                .orElseGet(() -> Outcomes.plan(PlanCommit.commit(
                        txn,
                        plan,
                        plan.getMode(),
                        CommitContext.of(
                                txn,
                                caller,
                                plan.getScheduler(),
                                "",
                                ExternalLimits.of(txn, caller, command.getWindowStartsList(), 0)))));
    }
}

package io.surestate.statemachine.ledger;

import io.surestate.api.Names;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.CommittedGang;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanResult;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.NextElements;

/** Commits a plan of any scheduler. */
public final class CommitPlanHandler {
    public Outcome decide(StateTransaction txn, Caller caller, CommitPlan command) {
        return PlanCommit.refusal(txn, command.getPlan()).orElseGet(() -> Outcomes.plan(commit(txn, caller, command)));
    }

    private static PlanResult commit(StateTransaction txn, Caller caller, CommitPlan command) {
        Plan plan = command.getPlan();
        PlanResult result = PlanCommit.commit(
                txn,
                plan,
                plan.getMode(),
                CommitContext.of(
                        txn, caller, plan, "", ExternalLimits.of(txn, caller, command.getWindowStartsList(), 0)));
        // The leader checks the room for further elements only in the plans of its own queue.
        if (plan.getScheduler().equals(Names.SCHEDULER_DEFAULT)) {
            NextElements.afterPlan(
                    txn,
                    result.getCommittedList().stream()
                            .filter(gang -> gang.getState() != AllocationState.ALLOCATION_STATE_HELD)
                            .filter(gang ->
                                    plan.getGangs(gang.getGang()).getMove().isEmpty())
                            .map(CommittedGang::getJobUid)
                            .toList(),
                    command.getArraysWithoutRoomList());
        }
        return result;
    }
}

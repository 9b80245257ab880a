package io.surestate.statemachine.job.change;

import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.JobChangeResult;
import io.surestate.log.v1.ChangeJobs;
import io.surestate.log.v1.ChangedJobs;
import io.surestate.log.v1.JobChange;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.Rejected;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;

/** Cancels or updates several jobs, each as its own command would. What follows from the changes is derived once, after the last. */
public final class BulkChangeHandler {
    /** The rest of a stored outcome suffices for the uids, phases and codes of all results. */
    private static final int MESSAGES_BYTES_MAX = ApiLimits.OUTCOME_BYTES_MAX / 2;

    private final CancelJobHandler cancel = new CancelJobHandler();
    private final UpdateJobHandler update = new UpdateJobHandler();

    public Outcome decide(StateTransaction txn, ChangeJobs command) {
        if (!txn.hasLevel(FeatureLevels.BULK_CHANGES)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.BULK_CHANGES);
        }
        ChangedJobs.Builder results = ChangedJobs.newBuilder();
        long messageBytes = 0;
        for (JobChange change : command.getChangesList()) {
            // A handler may go through its transaction's changes, which must not include those of all earlier jobs.
            StateTransaction own = txn.branch();
            Outcome outcome = decide(own, change);
            txn.take(own);
            JobChangeResult.Builder result = results.addResultsBuilder();
            if (outcome.hasRejected()) {
                Rejected refusal = outcome.getRejected();
                messageBytes += refusal.getSerializedSize();
                result.getErrorBuilder()
                        .setCode(refusal.getCode())
                        .setMessage(messageBytes <= MESSAGES_BYTES_MAX ? refusal.getMessage() : "");
            } else {
                result.setUid(outcome.getJob().getUid())
                        .setPhase(outcome.getJob().getStatus().getPhase());
            }
        }
        return Outcome.newBuilder().setChangedJobs(results).build();
    }

    private Outcome decide(StateTransaction txn, JobChange change) {
        return switch (change.getChangeCase()) {
            case REFUSED ->
                Outcome.newBuilder().setRejected(change.getRefused()).build();
            case CANCEL -> cancel.decide(txn, change.getCancel());
            case CANCEL_ELEMENTS -> cancel.decide(txn, change.getCancelElements());
            case UPDATE -> update.decide(txn, change.getUpdate());
            case AMEND -> update.decide(txn, change.getAmend());
            case CHANGE_NOT_SET ->
                Outcomes.rejected(ErrorCode.ERROR_CODE_UNSUPPORTED, "change", "", "one that this version knows");
        };
    }
}

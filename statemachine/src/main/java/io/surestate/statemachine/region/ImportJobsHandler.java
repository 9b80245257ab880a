package io.surestate.statemachine.region;

import io.surestate.api.JobGates;
import io.surestate.api.v1.Dispatch;
import io.surestate.api.v1.DispatchIntent;
import io.surestate.api.v1.DispatchReport;
import io.surestate.api.v1.DispatchState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobImport;
import io.surestate.api.v1.JobPhase;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.ImportJobs;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.SubmitJob;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.JobImports;
import io.surestate.statemachine.job.SubmitJobHandler;
import io.surestate.statemachine.job.Tasks;
import io.surestate.statemachine.job.change.CancelJobHandler;
import io.surestate.statemachine.state.query.RegionTable;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Makes the copies of a peer's jobs match its list of open dispatches. A dispatch gets one record, which stays until a
 * later list lacks it. Older lists are ignored from then on, so no dispatch is submitted twice.
 */
public final class ImportJobsHandler {
    private final CancelJobHandler cancel = new CancelJobHandler();

    public Outcome decide(StateTransaction txn, ImportJobs command) {
        if (!txn.hasLevel(FeatureLevels.REGIONS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.REGIONS);
        }
        String origin = command.getOrigin();
        if (RegionTable.isStale(txn.state(), origin, command.getOriginRevision())) {
            return Outcomes.accepted();
        }
        Set<String> open = new TreeSet<>();
        command.getDispatchesList().forEach(dispatch -> open.add(dispatch.getId()));
        for (JobImport record : List.copyOf(RegionTable.importsFrom(txn.state(), origin))) {
            if (!open.contains(record.getReport().getDispatchId())) {
                JobImports.copy(txn.state(), record)
                        .ifPresent(job -> stop(txn, job, "region " + origin + " has given it up"));
                JobImports.delete(
                        txn,
                        RegionTable.imported(
                                        txn.state(), origin, record.getReport().getDispatchId())
                                .orElseThrow());
            }
        }
        command.getDispatchesList().forEach(dispatch -> reconcile(txn, origin, dispatch));
        if (!txn.changes().isEmpty()) {
            JobImports.put(
                    txn,
                    JobImport.newBuilder()
                            .setId(RegionTable.importId(origin, ""))
                            .setOriginRevision(command.getOriginRevision()));
        }
        return Outcomes.accepted();
    }

    private void reconcile(StateTransaction txn, String origin, Dispatch dispatch) {
        // After a restore, that there is no record of a start proves nothing.
        boolean certain = dispatch.getHistoryId().equals(txn.state().meta().getHistoryId());
        boolean withdraws = certain && dispatch.getIntent() == DispatchIntent.DISPATCH_INTENT_WITHDRAW;
        boolean cancels = dispatch.getIntent() == DispatchIntent.DISPATCH_INTENT_CANCEL;
        Optional<JobImport> record = RegionTable.imported(txn.state(), origin, dispatch.getId());
        Optional<Job> copy = record.flatMap(known -> JobImports.copy(txn.state(), known));
        if (copy.isPresent() && cancels) {
            stop(txn, copy.get(), "cancelled in region " + origin);
        } else if (copy.filter(job -> withdraws && JobGates.hasNeverStarted(job))
                .isPresent()) {
            stop(txn, copy.get(), "withdrawn by region " + origin);
            boolean mayBeHeld = txn.hasLevel(FeatureLevels.CHANGES_REACH_ALL_ELEMENTS);
            returned(txn, origin, dispatch, mayBeHeld ? "withdrawn" : "withdrawn for a better offer");
        } else if (record.isEmpty() && cancels) {
            JobImports.put(
                    txn,
                    origin,
                    DispatchReport.newBuilder()
                            .setDispatchId(dispatch.getId())
                            .setState(DispatchState.DISPATCH_STATE_FINISHED)
                            .setPhase(JobPhase.JOB_PHASE_CANCELLED)
                            .build());
        } else if (record.isEmpty() && certain && !dispatch.getRefusal().isEmpty()) {
            returned(txn, origin, dispatch, dispatch.getRefusal());
        } else if (record.isEmpty() && certain && dispatch.hasJob()) {
            submit(txn, origin, dispatch);
        }
    }

    private static void submit(StateTransaction txn, String origin, Dispatch dispatch) {
        Outcome outcome = new SubmitJobHandler()
                .decide(txn, SubmitJob.newBuilder().setJob(dispatch.getJob()).build());
        if (outcome.hasRejected()) {
            returned(txn, origin, dispatch, outcome.getRejected().getMessage());
        } else {
            JobImports.put(txn, origin, JobImports.describe(outcome.getJob(), DispatchState.DISPATCH_STATE_ACCEPTED));
        }
    }

    private static void returned(StateTransaction txn, String origin, Dispatch dispatch, String reason) {
        JobImports.put(
                txn,
                origin,
                DispatchReport.newBuilder()
                        .setDispatchId(dispatch.getId())
                        .setState(DispatchState.DISPATCH_STATE_RETURNED)
                        .setReason(Tasks.cut(reason))
                        .build());
    }

    private void stop(StateTransaction txn, Job job, String reason) {
        if (job.getStatus().getPhase() != JobPhase.JOB_PHASE_CANCELLING) {
            cancel.stop(txn, job, CancelJob.newBuilder().setReason(reason).build());
        }
    }
}

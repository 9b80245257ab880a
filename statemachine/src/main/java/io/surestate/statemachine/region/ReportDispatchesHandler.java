package io.surestate.statemachine.region;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.JobGates;
import io.surestate.api.Terminations;
import io.surestate.api.v1.DispatchReport;
import io.surestate.api.v1.DispatchState;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobRouting;
import io.surestate.api.v1.JobStatus;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.ReportDispatches;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.GangEnd;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.job.JobTransition;
import io.surestate.statemachine.job.Tasks;
import io.surestate.statemachine.state.JobEntry;
import java.util.Optional;

/** Makes jobs that were sent to a peer follow their copies. Reports may be repeated or late. */
public final class ReportDispatchesHandler {
    private final GangEnd end = new GangEnd();

    public Outcome decide(StateTransaction txn, ReportDispatches command) {
        if (!txn.hasLevel(FeatureLevels.REGIONS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.REGIONS);
        }
        int changed = 0;
        for (ReportDispatches.Entry entry : command.getEntriesList()) {
            Optional<Job> job = txn.state()
                    .job(entry.getJobUid())
                    .map(JobEntry::job)
                    .filter(live -> isNews(live, entry.getReport(), command.getHistoryId()));
            job.ifPresent(live -> apply(txn, live, entry.getReport(), command.getHistoryId()));
            changed += job.isPresent() ? 1 : 0;
        }
        return Outcomes.released(changed);
    }

    /** Whether the report would change the job. */
    public static boolean isNews(Job job, DispatchReport report, String historyId) {
        return JobGates.isRemote(job)
                && job.getStatus().getRouting().getDispatchId().equals(report.getDispatchId())
                && (report.getState() == DispatchState.DISPATCH_STATE_RETURNED
                        || report.getState() == DispatchState.DISPATCH_STATE_FINISHED
                        || !following(job.getStatus(), report, historyId).equals(job.getStatus()));
    }

    private void apply(StateTransaction txn, Job job, DispatchReport report, String historyId) {
        JobEdit edit = new JobEdit(txn, job);
        String region = job.getStatus().getRouting().getRegion();
        boolean cancelling = job.getStatus().getPhase() == JobPhase.JOB_PHASE_CANCELLING;
        boolean fenced = report.getState() == DispatchState.DISPATCH_STATE_RETURNED && historyId.isEmpty();
        if (fenced && !cancelling && job.getSpec().getNoRequeue()) {
            edit.status()
                    .setReason(Tasks.cut("it may have run in region " + region
                            + ", and noRequeue forbids another start: " + report.getReason()));
            edit.terminate(Terminations.of(EndCode.END_CODE_NODE_FAILED));
            edit.commit();
            finish(txn, job, JobTransition.MIRROR_FAILED);
            return;
        }
        if (report.getState() == DispatchState.DISPATCH_STATE_RETURNED) {
            String reason = Tasks.cut("back from region " + region + ": " + report.getReason());
            edit.job().setGeneration(job.getGeneration() + 1);
            if (job.getStatus().getRouting().getHistoryId().isEmpty() && !historyId.isEmpty()) {
                // This region was restored. The job may have come back, and run elsewhere, after the backup. A fence
                // has no history.
                edit.job().getSpecBuilder().setHeld(true);
            }
            edit.status()
                    .clearStartedMillis()
                    .setRouting(JobRouting.newBuilder()
                            .addAllOffers(job.getStatus().getRouting().getOffersList()));
            if (!cancelling) {
                edit.transition(JobTransition.MIRROR_PENDING).setReason(reason);
            }
            edit.event(JobEventKind.JOB_EVENT_KIND_ROUTED, reason);
            edit.commit();
            if (cancelling) {
                finish(txn, job, JobTransition.MIRROR_CANCELLED);
            }
            return;
        }
        edit.job().setStatus(following(job.getStatus(), report, historyId));
        if (job.getStatus().getStartedMillis() == 0 && report.getStartedMillis() != 0) {
            edit.event(JobEventKind.JOB_EVENT_KIND_STARTED, "in region " + region);
        }
        if (report.getState() != DispatchState.DISPATCH_STATE_FINISHED) {
            edit.commit();
            return;
        }
        edit.status().setEndCauseValue(report.getEndCauseValue()).clearTermination();
        if (report.hasTermination()) {
            edit.terminate(report.getTermination().toBuilder()
                    .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                    .build());
        }
        edit.status().getRoutingBuilder().setFinishedMillis(report.getFinishedMillis());
        edit.commit();
        finish(
                txn,
                job,
                switch (report.getPhase()) {
                    case JOB_PHASE_SUCCEEDED -> JobTransition.MIRROR_SUCCEEDED;
                    case JOB_PHASE_CANCELLED -> JobTransition.MIRROR_CANCELLED;
                    default -> JobTransition.MIRROR_FAILED;
                });
    }

    private void finish(StateTransaction txn, Job job, JobTransition transition) {
        end.finish(txn, txn.state().job(job.getUid()).orElseThrow(), transition);
    }

    private static JobStatus following(JobStatus status, DispatchReport report, String historyId) {
        JobStatus.Builder next = status.toBuilder();
        JobRouting.Builder routing = next.getRoutingBuilder();
        routing.setRestored(routing.getRestored() || !routing.getHistoryId().equals(historyId));
        if (report.getState() == DispatchState.DISPATCH_STATE_UNSPECIFIED) {
            return next.build();
        }
        routing.setJobUid(Tasks.cut(report.getJobUid()));
        if (status.getStartedMillis() == 0) {
            next.setStartedMillis(report.getStartedMillis());
        }
        if (status.getPhase() != JobPhase.JOB_PHASE_CANCELLING) {
            boolean waits = report.getPhase() == JobPhase.JOB_PHASE_PENDING
                    || report.getPhase() == JobPhase.JOB_PHASE_NOMINATED;
            JobTransition mirror =
                    waits || next.getStartedMillis() == 0 ? JobTransition.MIRROR_PENDING : JobTransition.MIRROR_RUNNING;
            mirror.applyTo(next).setReason(Tasks.cut(report.getReason()));
        }
        return next.build();
    }
}

package io.surestate.statemachine.region;

import io.surestate.api.JobGates;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobRouting;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RouteJob;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.RegionTable;
import java.util.Optional;

/** Commits the region of a job. One that was sent to a peer gets another only after {@link ReportDispatchesHandler} took it back. */
public final class RouteJobHandler {
    public Outcome decide(StateTransaction txn, RouteJob command) {
        if (!txn.hasLevel(FeatureLevels.REGIONS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.REGIONS);
        }
        String name = command.getRouting().getRegion();
        Optional<Job> found = txn.state()
                .job(command.getJobUid())
                .map(JobEntry::job)
                .filter(job -> job.getGeneration() == command.getGeneration() && isRoutable(job))
                .filter(job -> name.isEmpty() || RegionTable.all(txn.state()).containsKey(name));
        if (found.isEmpty()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "job",
                    command.getJobUid(),
                    "one that still waits for a region");
        }
        JobEdit edit = new JobEdit(txn, found.get());
        JobRouting.Builder routing = edit.status()
                .getRoutingBuilder()
                .clearOffers()
                .addAllOffers(command.getRouting().getOffersList());
        if (!name.isEmpty()) {
            routing.setRegion(name);
            if (RegionTable.peer(txn.state(), name).isPresent()) {
                routing.setDispatchId(txn.nextId())
                        .setHistoryId(command.getRouting().getHistoryId());
            }
            edit.job().setGeneration(command.getGeneration() + 1);
            edit.status().clearReason();
            edit.event(JobEventKind.JOB_EVENT_KIND_ROUTED, "to region " + name);
        }
        edit.commit();
        return Outcomes.accepted();
    }

    /** Whether a region may be chosen for the job now. */
    public static boolean isRoutable(Job job) {
        return JobGates.isRouted(job)
                && !JobGates.isRemote(job)
                && !JobGates.isWaiting(job)
                && JobGates.hasNeverStarted(job);
    }
}

package io.surestate.statemachine.job;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.DispatchReport;
import io.surestate.api.v1.DispatchState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobImport;
import io.surestate.api.v1.JobOrigin;
import io.surestate.api.v1.JobStatus;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.RegionTable;
import java.util.Optional;

/** Writes and reads the records of jobs that other regions have sent. */
public final class JobImports {
    private JobImports() {}

    /** The report on a dispatch for its origin. */
    public static DispatchReport report(ClusterState state, String origin, String dispatchId) {
        return RegionTable.imported(state, origin, dispatchId)
                .map(record -> copy(state, record)
                        .map(job -> describe(job, DispatchState.DISPATCH_STATE_ACCEPTED))
                        .orElse(record.getReport()))
                .orElseGet(() ->
                        DispatchReport.newBuilder().setDispatchId(dispatchId).build());
    }

    /** The live job of a record. */
    public static Optional<Job> copy(ClusterState state, JobImport record) {
        return state.job(record.getReport().getJobUid()).map(JobEntry::job);
    }

    public static DispatchReport describe(Job job, DispatchState state) {
        JobStatus status = job.getStatus();
        DispatchReport.Builder report = DispatchReport.newBuilder()
                .setDispatchId(job.getOrigin().getDispatchId())
                .setState(state)
                .setJobUid(job.getUid())
                .setPhase(status.getPhase())
                .setReason(status.getReason())
                .setStartedMillis(status.getStartedMillis())
                .setFinishedMillis(status.getFinishedMillis())
                .setEndCause(status.getEndCause());
        if (status.hasTermination()) {
            report.setTermination(status.getTermination());
        }
        return report.build();
    }

    /** Keeps the result of a copy, which history may drop before its origin asks. */
    static void finished(StateTransaction txn, Job job) {
        JobOrigin origin = job.getOrigin();
        if (job.hasOrigin()
                && RegionTable.imported(txn.state(), origin.getRegion(), origin.getDispatchId())
                        .isPresent()) {
            put(txn, origin.getRegion(), describe(job, DispatchState.DISPATCH_STATE_FINISHED));
        }
    }

    public static void put(StateTransaction txn, String origin, DispatchReport report) {
        put(
                txn,
                JobImport.newBuilder()
                        .setId(RegionTable.importId(origin, report.getDispatchId()))
                        .setReport(report));
    }

    public static void put(StateTransaction txn, JobImport.Builder record) {
        txn.add(new Change.ResourcePut(
                ConfigResource.KindCase.JOBIMPORT,
                record.getId(),
                record.setRevision(txn.index()).build()));
    }

    public static void delete(StateTransaction txn, JobImport record) {
        txn.add(new Change.ResourceDeleted(ConfigResource.KindCase.JOBIMPORT, record.getId(), record));
    }
}

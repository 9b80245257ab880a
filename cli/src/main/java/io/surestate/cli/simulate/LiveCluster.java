package io.surestate.cli.simulate;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListReservationsRequest;
import io.surestate.api.v1.ListTenantsRequest;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.WatchFilter;
import io.surestate.api.v1.WatchRequest;
import io.surestate.client.ResumingWatch;
import io.surestate.client.SurestateException;
import io.surestate.client.WatchBatch;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.cluster.ClusterCopy;
import java.util.Optional;

/** Reads a consistent snapshot of a running cluster without changing it. Not thread-safe. */
final class LiveCluster {
    private static final WatchRequest EVERYTHING = WatchRequest.newBuilder()
            .setInitialList(true)
            .setFilter(WatchFilter.newBuilder()
                    .setJobs(true)
                    .setNodes(true)
                    .setAllocations(true)
                    .setHolds(true))
            .build();

    private final Session session;

    LiveCluster(Session session) {
        this.session = session;
    }

    /** Returns a snapshot to simulate on. */
    VirtualCluster copy() {
        ClusterMeta meta = session.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance())
                .getMeta();
        ClusterCopy copy = new ClusterCopy(meta);
        try (ResumingWatch watch = session.watch(EVERYTHING)) {
            for (Optional<WatchBatch> batch = watch.next(); batch.isPresent(); batch = watch.next()) {
                if (batch.get().kind() == WatchBatch.Kind.LIST_BEGINS) {
                    copy = new ClusterCopy(meta);
                }
                batch.get().events().forEach(copy::add);
                if (batch.get().kind() == WatchBatch.Kind.LIST_ENDS) {
                    addPolicy(copy);
                    return copy.build(batch.get().revision(), batch.get().timeMillis());
                }
            }
        }
        throw CliException.refused("UNAVAILABLE: the list of the cluster ended early (expected: all of it)");
    }

    private void addPolicy(ClusterCopy copy) {
        copy.addPolicy(
                session.call(SchedulingGrpc.getListTenantsMethod(), ListTenantsRequest.getDefaultInstance())
                        .getTenantsList(),
                session.call(SchedulingGrpc.getListReservationsMethod(), ListReservationsRequest.getDefaultInstance())
                        .getReservationsList());
    }

    /**
     * A validated job with defaults applied.
     *
     * @param refusal why no registered hardware could ever run it
     */
    record Checked(Job job, Optional<String> refusal) {}

    /** Has the servers check a job; it is not submitted. */
    Checked checked(Job requested) {
        SubmitJobRequest request = SubmitJobRequest.newBuilder()
                .setHeader(session.header("").toBuilder().setValidateOnly(true))
                .setJob(requested)
                .build();
        try {
            return new Checked(
                    session.call(JobsGrpc.getSubmitJobMethod(), request).getJob(), Optional.empty());
        } catch (SurestateException refused) {
            if (refused.code() == ErrorCode.ERROR_CODE_UNSATISFIABLE) {
                return new Checked(requested, Optional.of(refused.detail().getMessage()));
            }
            throw refused;
        }
    }
}

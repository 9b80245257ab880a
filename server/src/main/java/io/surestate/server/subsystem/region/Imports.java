package io.surestate.server.subsystem.region;

import io.surestate.api.Names;
import io.surestate.api.limits.RegionLimits;
import io.surestate.api.v1.Dispatch;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.RegionLoad;
import io.surestate.api.v1.SyncJobsRequest;
import io.surestate.api.v1.SyncJobsResponse;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.ImportJobs;
import io.surestate.server.api.Problems;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.Core;
import io.surestate.statemachine.decision.ApplyContext;
import io.surestate.statemachine.job.JobImports;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.RegionTable;
import io.surestate.statemachine.state.value.Counts;
import io.surestate.statemachine.state.value.Ids;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The destination's side of a sync: the command for a request, and the answer from the state after it. Pure. */
public final class Imports {
    private static final Core DRY_RUN = new Core((index, command, fault) -> {});

    private Imports() {}

    /**
     * Empty if the request changes nothing.
     *
     * @param admit turns a job of the origin into one of this cluster, or throws {@link Refused}
     */
    public static Optional<Envelope> command(ClusterState state, SyncJobsRequest request, UnaryOperator<Job> admit) {
        String origin = request.getRegions().getOrigin();
        Problems.range("dispatches", request.getDispatchesCount(), 0, RegionLimits.DISPATCHES_MAX);
        ImportJobs.Builder command = ImportJobs.newBuilder().setOrigin(origin).setOriginRevision(request.getRevision());
        for (Dispatch dispatch : request.getDispatchesList()) {
            if (!Ids.madeUpTo(dispatch.getId(), request.getRevision())) {
                throw Problems.invalid(
                        Names.message("dispatches.id", dispatch.getId(), "an id up to the request's revision"));
            }
            Dispatch.Builder logged = command.addDispatchesBuilder()
                    .setId(dispatch.getId())
                    .setHistoryId(dispatch.getHistoryId())
                    .setIntentValue(dispatch.getIntentValue());
            if (dispatch.hasJob()
                    && RegionTable.imported(state, origin, dispatch.getId()).isEmpty()) {
                try {
                    logged.setJob(admit.apply(dispatch.getJob()))
                            .getJobBuilder()
                            .setOrigin(dispatch.getJob().getOrigin().toBuilder()
                                    .setRegion(origin)
                                    .setDispatchId(dispatch.getId()));
                } catch (Refused refused) {
                    logged.setRefusal(refused.detail().getMessage());
                }
            }
        }
        long time = state.meta().getTimeMillis();
        return Optional.of(Envelope.newBuilder()
                        .setPrincipal("region:" + origin)
                        .setImportJobs(command)
                        .build())
                .filter(envelope -> !DRY_RUN.decide(
                                state, envelope, new ApplyContext(state.revision() + 1, state.term(), time, time, 0))
                        .changes()
                        .isEmpty());
    }

    /** The state must be committed, as the origin acts on the answer. */
    public static SyncJobsResponse response(ClusterState state, SyncJobsRequest request) {
        String origin = request.getRegions().getOrigin();
        return SyncJobsResponse.newBuilder()
                .addAllReports(request.getDispatchesList().stream()
                        .map(dispatch -> JobImports.report(state, origin, dispatch.getId()))
                        .toList())
                .setHistoryId(state.meta().getHistoryId())
                .setLoad(load(state))
                .setStale(RegionTable.isStale(state, origin, request.getRevision()))
                .build();
    }

    static RegionLoad load(ClusterState state) {
        Counts counts = state.counts();
        return RegionLoad.newBuilder()
                .setNodesReady(
                        (int) state.nodes().stream().filter(NodeEntry::ready).count())
                .setJobsPending(counts.pendingJobs())
                .setJobsActive(counts.runningJobs() + counts.stoppingJobs())
                .build();
    }
}

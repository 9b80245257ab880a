package io.surestate.server.subsystem.region;

import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.surestate.api.JobGates;
import io.surestate.api.Names;
import io.surestate.api.v1.DispatchState;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.EstimateJobRequest;
import io.surestate.api.v1.EstimateJobResponse;
import io.surestate.api.v1.FenceRegionRequest;
import io.surestate.api.v1.FenceRegionResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.ListRegionsRequest;
import io.surestate.api.v1.ListRegionsResponse;
import io.surestate.api.v1.Region;
import io.surestate.api.v1.RegionPair;
import io.surestate.api.v1.RegionsGrpc;
import io.surestate.api.v1.SyncJobsRequest;
import io.surestate.api.v1.SyncJobsResponse;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.ReportDispatches;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Replies;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.error.Refused;
import io.surestate.server.federation.RegionTokens;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.RegionTable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The Regions gRPC service. */
final class RegionsService extends RegionsGrpc.RegionsImplBase {
    private final ServerContext server;
    private final RegionController controller;
    private final JobImporter importer;
    private final Executor worker;

    /** @param worker admits jobs */
    RegionsService(ServerContext server, RegionController controller, JobImporter importer, Executor worker) {
        this.server = server;
        this.controller = controller;
        this.importer = importer;
        this.worker = worker;
    }

    @Override
    public void listRegions(ListRegionsRequest request, StreamObserver<ListRegionsResponse> caller) {
        Replies.read(
                caller,
                () -> server.api().leader().leading()
                        ? controller.list()
                        : server.api().leader().unary(RegionsGrpc.getListRegionsMethod(), request));
    }

    @Override
    public void estimateJob(EstimateJobRequest request, StreamObserver<EstimateJobResponse> caller) {
        Replies.read(
                caller,
                () -> forPeer(
                        RegionsGrpc.getEstimateJobMethod(),
                        request,
                        request.getRegions(),
                        (view, origin) -> importer.estimate(view, origin, request)));
    }

    @Override
    public void syncJobs(SyncJobsRequest request, StreamObserver<SyncJobsResponse> caller) {
        Replies.read(
                caller,
                () -> forPeer(
                        RegionsGrpc.getSyncJobsMethod(),
                        request,
                        request.getRegions(),
                        (view, origin) -> importer.sync(view, origin, request)
                                .thenApply(applied -> Imports.response(
                                        server.api()
                                                .reads()
                                                .after(view.revision())
                                                .state(),
                                        request))));
    }

    private <Q, R> CompletableFuture<R> forPeer(
            MethodDescriptor<Q, R> method,
            Q request,
            RegionPair regions,
            BiFunction<StateView, Region, CompletableFuture<R>> answer) {
        if (!Callers.current().equals(Callers.ANONYMOUS) && !Authorizer.region().equals(regions.getOrigin())) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                    Names.message("origin", regions.getOrigin(), "the region of the token"));
        }
        if (!server.api().leader().leading()) {
            return server.api().leader().unary(method, request);
        }
        return server.api()
                .reads()
                .linearizable()
                .thenComposeAsync(
                        Callers.bound(view -> answer.apply(
                                view,
                                RegionTokens.requirePeer(view.state(), regions.getOrigin(), regions.getDestination()))),
                        worker);
    }

    @Override
    public void fenceRegion(FenceRegionRequest request, StreamObserver<FenceRegionResponse> caller) {
        Replies.mutation(request, caller, () -> {
            if (!request.getStopped()) {
                throw Problems.invalid("stopped: false (expected: true, once the jobs do not run in that region)");
            }
            JobScope scope = JobScope.of(request.getHeader().getTenant());
            String reason = "fenced by " + Callers.current().getPrincipal();
            return server.mutations()
                    .submit(
                            RegionsGrpc.getFenceRegionMethod(),
                            request,
                            view -> false,
                            view -> new Mutations.Mutation<>(
                                    RegionsGrpc.getFenceRegionMethod(),
                                    request,
                                    scope.tenant(),
                                    Envelope.newBuilder().setReportDispatches(fence(view, request, scope, reason)),
                                    done -> FenceRegionResponse.newBuilder()
                                            .setJobs(
                                                    done.outcome().getReleased().getCount())
                                            .setRevision(done.revision())
                                            .build()));
        });
    }

    private static ReportDispatches.Builder fence(
            StateView view, FenceRegionRequest request, JobScope scope, String reason) {
        if (RegionTable.peer(view.state(), request.getName()).isEmpty()) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_NOT_FOUND, Names.message("region", request.getName(), "a registered peer"));
        }
        Stream<Job> jobs = request.getJob().isEmpty()
                ? view.state().jobs().stream().map(JobEntry::job)
                : Stream.of(scope.require(view, request.getJob()));
        ReportDispatches.Builder command = ReportDispatches.newBuilder();
        jobs.filter(job -> JobGates.isSentTo(job, request.getName()))
                .forEach(job -> command.addEntriesBuilder()
                        .setJobUid(job.getUid())
                        .getReportBuilder()
                        .setDispatchId(job.getStatus().getRouting().getDispatchId())
                        .setState(DispatchState.DISPATCH_STATE_RETURNED)
                        .setReason(reason));
        return command;
    }
}

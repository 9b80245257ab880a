package io.surestate.server.subsystem.region;

import io.grpc.MethodDescriptor;
import io.surestate.api.v1.Dispatch;
import io.surestate.api.v1.EstimateJobRequest;
import io.surestate.api.v1.EstimateJobResponse;
import io.surestate.api.v1.ListRegionsResponse;
import io.surestate.api.v1.Region;
import io.surestate.api.v1.RegionPair;
import io.surestate.api.v1.RegionStatus;
import io.surestate.api.v1.RegionsGrpc;
import io.surestate.api.v1.SyncJobsRequest;
import io.surestate.api.v1.SyncJobsResponse;
import io.surestate.log.v1.Envelope;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.federation.RegionChannels;
import io.surestate.server.replication.apply.ChangedJobs;
import io.surestate.server.subsystem.secret.JobSeals;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.RegionTable;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Runs an {@link Origin} while this server leads and regions are registered. */
final class RegionController implements Controller {
    private static final Duration CALL_LIMIT = Duration.ofSeconds(5);

    private final ControllerContext context;
    private final ChangedJobs changes;
    private final RegionChannels channels;
    private final JobImporter importer;
    private final JobSeals seals;
    private final Executor worker;
    private Optional<Origin> origin = Optional.empty();

    /** @param worker runs what is too slow for the leader loop */
    RegionController(
            ControllerContext context,
            ChangedJobs changes,
            RegionChannels channels,
            JobImporter importer,
            Executor worker) {
        this.context = context;
        this.changes = changes;
        this.channels = channels;
        this.importer = importer;
        this.seals = importer.submissions().seals();
        this.worker = worker;
    }

    @Override
    public void begin(long term) {
        poll();
    }

    @Override
    public void poll() {
        StateView view = context.views().newest();
        if (RegionTable.all(view.state()).isEmpty()) {
            origin.ifPresent(_ -> end());
            return;
        }
        if (origin.isEmpty()) {
            changes.enable(true);
            origin = Optional.of(new Origin(new OnLeaderLoop(context.proposals().term())));
        }
        changes.takeUpTo(view.revision()).forEach(origin.get()::changed);
        origin.get().poll();
    }

    @Override
    public void end() {
        changes.enable(false);
        origin = Optional.empty();
    }

    /** Any thread. */
    CompletableFuture<ListRegionsResponse> list() {
        return CompletableFuture.supplyAsync(
                () -> {
                    ClusterState state = context.views().newest().state();
                    ListRegionsResponse.Builder list = ListRegionsResponse.newBuilder();
                    RegionTable.all(state).values().forEach(region -> list.addRegions(status(state, region)));
                    return list.build();
                },
                context.loop());
    }

    private RegionStatus.Builder status(ClusterState state, Region region) {
        RegionStatus.Builder plain = RegionStatus.newBuilder().setName(region.getName());
        return region.getLocal()
                ? plain.setLocal(true).setLoad(Imports.load(state))
                : origin.map(running ->
                                running.status(region.getName(), context.clock().wallMillis()))
                        .orElseGet(() -> plain.setError("not contacted yet"))
                        .setJobsReceived(
                                RegionTable.importsFrom(state, region.getName()).size());
    }

    private final class OnLeaderLoop implements Origin.Environment {
        private final long term;

        OnLeaderLoop(long term) {
            this.term = term;
        }

        @Override
        public ClusterState state() {
            return context.views().newest().state();
        }

        @Override
        public long nowMillis() {
            return TimeUnit.NANOSECONDS.toMillis(context.monotonicNanos().getAsLong());
        }

        @Override
        public CompletableFuture<Boolean> propose(Envelope.Builder command) {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            context.proposals().propose(command, (outcome, failure) -> {
                done.complete(outcome != null && !outcome.outcome().hasRejected());
                poll();
            });
            return done;
        }

        @Override
        public CompletableFuture<SyncJobsResponse> sync(SyncJobsRequest request) {
            SyncJobsRequest.Builder opened = request.toBuilder();
            for (Dispatch.Builder dispatch : opened.getDispatchesBuilderList()) {
                if (seals.missingKey(dispatch.getJob()).isPresent()) {
                    // The job stays committed to the peer, which gets it in a later request.
                    dispatch.clearJob();
                } else if (dispatch.hasJob()) {
                    dispatch.setJob(seals.open(dispatch.getJob()));
                }
            }
            return call(request.getRegions(), RegionsGrpc.getSyncJobsMethod(), opened.build());
        }

        @Override
        public CompletableFuture<EstimateJobResponse> estimate(EstimateJobRequest sealed) {
            Optional<String> missing = seals.missingKey(sealed.getJob());
            if (missing.isPresent()) {
                return onLoop(CompletableFuture.completedFuture(EstimateJobResponse.newBuilder()
                        .setRefusal(missing.get())
                        .build()));
            }
            EstimateJobRequest request = sealed.hasJob()
                    ? sealed.toBuilder().setJob(seals.open(sealed.getJob())).build()
                    : sealed;
            StateView view = context.views().newest();
            return RegionTable.local(view.state())
                    .filter(local -> local.getName().equals(request.getRegions().getDestination()))
                    .map(local -> onLoop(CompletableFuture.completedFuture(view)
                            .thenComposeAsync(same -> importer.estimate(view, local, request), worker)))
                    .orElseGet(() -> call(request.getRegions(), RegionsGrpc.getEstimateJobMethod(), request));
        }

        /** Connecting and signing are too slow for the leader loop. */
        private <Q, R> CompletableFuture<R> call(RegionPair regions, MethodDescriptor<Q, R> method, Q request) {
            return onLoop(CompletableFuture.completedFuture(request)
                    .thenComposeAsync(
                            same -> channels.unary(regions.getDestination(), method, request, CALL_LIMIT), worker));
        }

        private <R> CompletableFuture<R> onLoop(CompletableFuture<R> elsewhere) {
            CompletableFuture<R> here = new CompletableFuture<>();
            elsewhere.whenComplete((result, failure) -> context.proposals().onLoop(term, () -> {
                if (failure == null) {
                    here.complete(result);
                } else {
                    here.completeExceptionally(failure);
                }
                poll();
            }));
            return here;
        }
    }
}

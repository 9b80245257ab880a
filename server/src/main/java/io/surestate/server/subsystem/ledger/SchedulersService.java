package io.surestate.server.subsystem.ledger;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.ClaimTurnsRequest;
import io.surestate.api.v1.ClaimTurnsResponse;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.PlaceGangRequest;
import io.surestate.api.v1.PlaceGangResponse;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.RenewLeaseRequest;
import io.surestate.api.v1.RenewLeaseResponse;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.SchedulersGrpc;
import io.surestate.api.v1.WatchTelemetryRequest;
import io.surestate.api.v1.WatchTelemetryResponse;
import io.surestate.log.v1.ClaimTurns;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.virtual.BuiltinPlacer;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderStreams;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Replies;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.statemachine.state.ClusterState;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** The Schedulers gRPC service: leases, turns, telemetry and the built-in placer. Only the leader answers. */
final class SchedulersService extends SchedulersGrpc.SchedulersImplBase {
    /** Searches that may wait for the executor. */
    private static final int WAITING_MAX = 32;

    private final ApiContext api;
    private final Mutations mutations;
    private final OrphanedClaims orphans;
    private final TelemetryStreams telemetry;
    private final Supplier<BackfillReservations> reservations;
    private final SchedulerLeases leases;
    private final ClusterClock clock;
    private final Executor searches;

    /** Only the executor uses it. */
    private final BuiltinPlacer placer;

    SchedulersService(
            ServerContext server,
            SchedulerLeases leases,
            OrphanedClaims orphans,
            TelemetryStreams telemetry,
            BuiltinPlacer placer,
            Supplier<BackfillReservations> reservations) {
        this.api = server.api();
        this.mutations = server.mutations();
        this.clock = server.controllers().clock();
        this.searches = server.threads().worker("surestate-placer", WAITING_MAX);
        this.leases = leases;
        this.orphans = orphans;
        this.telemetry = telemetry;
        this.placer = placer;
        this.reservations = reservations;
    }

    @Override
    public void renewLease(RenewLeaseRequest request, StreamObserver<RenewLeaseResponse> caller) {
        Replies.read(caller, () -> {
            Problems.require(Names.subdomainProblem("scheduler", request.getScheduler()));
            String holder = request.getHolder();
            Problems.length("holder", holder, ApiLimits.NAME_CHARS_MAX);
            if (holder.isEmpty()) {
                throw Problems.invalid(Names.message("holder", holder, "a name"));
            }
            Identity identity = Callers.current();
            return api.leader().leading()
                    ? api.reads().linearizable().thenApply(view -> renew(view.state(), identity, request))
                    : api.leader().unary(SchedulersGrpc.getRenewLeaseMethod(), request);
        });
    }

    private RenewLeaseResponse renew(ClusterState state, Identity identity, RenewLeaseRequest request) {
        RenewLeaseResponse lease = leases.renew(identity, request);
        if (!lease.getGranted() || !request.getWithReservedNodes()) {
            return lease;
        }
        Set<String> nodes = new TreeSet<>(reservations.get().reserved().nodes());
        state.policy().reservations().forEach(reservation -> nodes.addAll(reservation.getNodesList()));
        return lease.toBuilder().addAllReservedNodes(nodes).build();
    }

    @Override
    public void claimTurns(ClaimTurnsRequest request, StreamObserver<ClaimTurnsResponse> caller) {
        Replies.mutation(request, caller, () -> {
            Problems.require(Names.subdomainProblem("scheduler", request.getScheduler()));
            Problems.range(
                    "claim and withdraw",
                    request.getClaimCount() + request.getWithdrawCount(),
                    0,
                    LedgerLimits.TURNS_PER_REQUEST_MAX);
            request.getClaimList().forEach(uid -> Problems.length("claim", uid, ApiLimits.REQUEST_ID_CHARS_MAX));
            request.getWithdrawList().forEach(uid -> Problems.length("withdraw", uid, ApiLimits.REQUEST_ID_CHARS_MAX));
            Identity identity = Callers.current();
            return mutations.submit(new Mutations.Mutation<>(
                    SchedulersGrpc.getClaimTurnsMethod(),
                    request,
                    Authorizer.tenant(request.getHeader().getTenant()),
                    Envelope.newBuilder()
                            .setAnyOwner(identity.getRole() == Role.ROLE_ADMIN)
                            .setClaimTurns(ClaimTurns.newBuilder()
                                    .setScheduler(request.getScheduler())
                                    .addAllClaim(request.getClaimList())
                                    .addAllWithdraw(request.getWithdrawList())
                                    .setAllTenants(identity.getTenant().isEmpty())),
                    view -> leases.refusal(identity, request.getScheduler(), request.getHolder()),
                    done -> {
                        orphans.claimed(request.getScheduler(), identity.getTenant(), identity.getPrincipal());
                        return ClaimTurnsResponse.newBuilder()
                                .setRevision(done.revision())
                                .build();
                    }));
        });
    }

    @Override
    public void watchTelemetry(WatchTelemetryRequest request, StreamObserver<WatchTelemetryResponse> caller) {
        String principal = Callers.current().getPrincipal();
        new LeaderStreams(api)
                .serve(
                        SchedulersGrpc.getWatchTelemetryMethod(),
                        request,
                        caller,
                        (view, call) ->
                                telemetry.open(principal, (ServerCallStreamObserver<WatchTelemetryResponse>) call));
    }

    @Override
    public void placeGang(PlaceGangRequest request, StreamObserver<PlaceGangResponse> caller) {
        Replies.read(caller, () -> {
            PlaceGangRequest admitted = admit(request);
            Context call = Context.current();
            if (!api.leader().leading()) {
                return api.leader().unary(SchedulersGrpc.getPlaceGangMethod(), request);
            }
            // A further step places on the state of its session, and so reads none.
            return request.getStep() != 0
                    ? search(ClusterState.empty(), admitted, call)
                    : api.reads()
                            .linearizable()
                            .thenCompose(Callers.bound(view -> search(view.state(), admitted, call)));
        });
    }

    private static PlaceGangRequest admit(PlaceGangRequest request) {
        Problems.length("jobUid", request.getJobUid(), ApiLimits.NAME_CHARS_MAX);
        Problems.range("nodes", request.getNodesCount(), 0, NodeLimits.NODES_MAX);
        Problems.length("session", request.getSession(), LedgerLimits.PLACER_SESSION_CHARS_MAX);
        if (request.getStep() != 0 && request.getSession().isEmpty()) {
            throw Problems.invalid("step: " + request.getStep() + " (expected: 0 without a session)");
        }
        Problems.range("withdrawn", request.getWithdrawnCount(), 0, LedgerLimits.PLACEMENTS_PER_PLAN_MAX);
        PlaceGangRequest.Builder admitted = request.toBuilder().setTenant(Authorizer.tenant(request.getTenant()));
        if (request.getAssumedCount() > 0) {
            Plan assumed =
                    Plan.newBuilder().addAllGangs(request.getAssumedList()).build();
            admitted.clearAssumed().addAllAssumed(PlanAdmission.admit(assumed).getGangsList());
        }
        return admitted.build();
    }

    private CompletableFuture<PlaceGangResponse> search(ClusterState state, PlaceGangRequest request, Context call) {
        String principal = Callers.current().getPrincipal();
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        if (call.isCancelled()) {
                            throw Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "search: the caller has gone");
                        }
                        try {
                            return placer.place(principal, state, clock.millis(), request);
                        } catch (ClusterRefusal refused) {
                            throw Refused.of(refused.code(), String.valueOf(refused.getMessage()));
                        }
                    },
                    searches);
        } catch (RejectedExecutionException busy) {
            throw Refused.exhausted("searches: " + WAITING_MAX + " are waiting (expected: fewer; try again)");
        }
    }
}

package io.surestate.server.subsystem.ledger;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.PlaceGangRequest;
import io.surestate.api.v1.PlaceGangResponse;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.RenewLeaseRequest;
import io.surestate.api.v1.RenewLeaseResponse;
import io.surestate.api.v1.SchedulersGrpc;
import io.surestate.scheduler.virtual.BuiltinPlacer;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Replies;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.statemachine.state.ClusterState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** The Schedulers gRPC service: leases, and the built-in placer. Only the leader answers. */
final class SchedulersService extends SchedulersGrpc.SchedulersImplBase {
    /** Searches that may wait for the executor. */
    static final int WAITING_MAX = 32;

    private final ApiContext api;
    private final SchedulerLeases leases;
    private final ClusterClock clock;
    private final Executor searches;

    /** Only the executor uses it. */
    private final BuiltinPlacer placer = new BuiltinPlacer();

    /** @param searches runs one thing at a time */
    SchedulersService(ApiContext api, SchedulerLeases leases, ClusterClock clock, Executor searches) {
        this.api = api;
        this.leases = leases;
        this.clock = clock;
        this.searches = searches;
    }

    @Override
    public void renewLease(RenewLeaseRequest request, StreamObserver<RenewLeaseResponse> caller) {
        Replies.read(caller, () -> {
            Problems.require(Names.subdomainProblem("scheduler", request.getScheduler()));
            String holder = request.getHolder();
            Problems.length("holder", holder, ApiLimits.NAME_CHARS_MAX);
            if (holder.isEmpty() || holder.chars().anyMatch(Character::isISOControl)) {
                throw Problems.invalid(Names.message("holder", holder, "a name of printable characters"));
            }
            Identity identity = Callers.current();
            return api.leader().leading()
                    ? api.reads().linearizable().thenApply(view -> leases.renew(identity, request))
                    : api.leader().unary(SchedulersGrpc.getRenewLeaseMethod(), request);
        });
    }

    @Override
    public void placeGang(PlaceGangRequest request, StreamObserver<PlaceGangResponse> caller) {
        Replies.read(caller, () -> {
            PlaceGangRequest admitted = admit(request);
            Context call = Context.current();
            return api.leader().leading()
                    ? api.reads()
                            .linearizable()
                            .thenCompose(Callers.bound(view -> search(view.state(), admitted, call)))
                    : api.leader().unary(SchedulersGrpc.getPlaceGangMethod(), request);
        });
    }

    private static PlaceGangRequest admit(PlaceGangRequest request) {
        Problems.length("jobUid", request.getJobUid(), ApiLimits.NAME_CHARS_MAX);
        Problems.range("nodes", request.getNodesCount(), 0, NodeLimits.NODES_MAX);
        PlaceGangRequest.Builder admitted = request.toBuilder().setTenant(Authorizer.tenant(request.getTenant()));
        if (request.getAssumedCount() > 0) {
            Plan assumed =
                    Plan.newBuilder().addAllGangs(request.getAssumedList()).build();
            admitted.clearAssumed().addAllAssumed(PlanAdmission.admit(assumed).getGangsList());
        }
        return admitted.build();
    }

    private CompletableFuture<PlaceGangResponse> search(ClusterState state, PlaceGangRequest request, Context call) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        if (call.isCancelled()) {
                            throw Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "search: the caller has gone");
                        }
                        try {
                            return placer.place(state, clock.millis(), request);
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

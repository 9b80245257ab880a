package io.surestate.server.subsystem.request;

import io.grpc.stub.StreamObserver;
import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.AcknowledgeOutcomesRequest;
import io.surestate.api.v1.AcknowledgeOutcomesResponse;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetOutcomeRequest;
import io.surestate.api.v1.GetOutcomeResponse;
import io.surestate.api.v1.RequestState;
import io.surestate.api.v1.RequestsGrpc;
import io.surestate.log.v1.AcknowledgeRequests;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RequestKey;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.log.v1.SealRequest;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Reads;
import io.surestate.server.api.Replies;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.api.request.StateMemoryLimit;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.commit.CommandOutcome;
import io.surestate.server.replication.commit.GroupCommit;
import io.surestate.statemachine.StateEngine;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The Requests gRPC service: looks up, seals and acknowledges request outcomes. The leader answers, since only it knows
 * what is in flight.
 */
public final class RequestsService extends RequestsGrpc.RequestsImplBase {
    private final GroupCommit commit;
    private final StateMemoryLimit memory;
    private final Supplier<Optional<StateEngine>> engine;
    private final Reads reads;
    private final LeaderCalls leader;

    /** @param engine is empty while a snapshot is being installed */
    public RequestsService(
            GroupCommit commit, StateMemoryLimit memory, Supplier<Optional<StateEngine>> engine, ApiContext api) {
        this.engine = engine;
        this.memory = memory;
        this.commit = commit;
        this.reads = api.reads();
        this.leader = api.leader();
    }

    @Override
    public void getOutcome(GetOutcomeRequest request, StreamObserver<GetOutcomeResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenantOfRequest(request.getTenant());
            Problems.require(Names.requestIdProblem("requestId", request.getRequestId()));
            if (!leader.leading()) {
                return leader.unary(RequestsGrpc.getGetOutcomeMethod(), request);
            }
            return request.getSeal() ? seal(tenant, request.getRequestId()) : check(tenant, request.getRequestId());
        });
    }

    /** In flight is asked first: what was decided meanwhile is found in the state then. */
    private CompletableFuture<GetOutcomeResponse> check(String tenant, String id) {
        RequestKey key = Mutations.key(tenant, id);
        boolean inFlight = commit.inFlight(key);
        return reads.linearizable().thenApply(view -> {
            Optional<RequestOutcome> known =
                    view.state().requests().outcome(key).flatMap(this::whole);
            return known.map(RequestsService::reported)
                    .orElseGet(() -> GetOutcomeResponse.newBuilder()
                            .setRequestId(id)
                            .setState(
                                    inFlight
                                            ? RequestState.REQUEST_STATE_IN_FLIGHT
                                            : RequestState.REQUEST_STATE_UNKNOWN)
                            .setRevision(view.revision())
                            .build());
        });
    }

    private Optional<RequestOutcome> whole(RequestOutcome known) {
        return engine.get()
                .orElseThrow(() -> Refused.of(
                        ErrorCode.ERROR_CODE_UNAVAILABLE, "server: installs a snapshot (expected: try again)"))
                .whole(known);
    }

    /** An in-flight request precedes the seal in the log, so its outcome is the answer. */
    private CompletableFuture<GetOutcomeResponse> seal(String tenant, String id) {
        RequestKey key = Mutations.key(tenant, id);
        Envelope command = envelope(tenant)
                .setSealRequest(SealRequest.newBuilder().setRequestId(id))
                .build();
        return reads.linearizable()
                .thenCompose(view -> {
                    Optional<Refused> full =
                            view.state().requests().outcome(key).isEmpty()
                                    ? memory.refusal(view.state(), command)
                                    : Optional.empty();
                    return full.isPresent()
                            ? CompletableFuture.<CommandOutcome>failedFuture(full.get())
                            : commit.submit(command);
                })
                .thenApply(done -> {
                    if (done.outcome().hasRejected()) {
                        throw refused(done.outcome());
                    }
                    return reported(done.outcome().getRequest());
                });
    }

    @Override
    public void acknowledgeOutcomes(
            AcknowledgeOutcomesRequest request, StreamObserver<AcknowledgeOutcomesResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenantOfRequest(request.getTenant());
            Problems.range("requestIds", request.getRequestIdsCount(), 1, ApiLimits.ACKNOWLEDGED_PER_MESSAGE_MAX);
            for (String id : request.getRequestIdsList()) {
                Problems.require(Names.requestIdProblem("requestIds", id));
            }
            if (!leader.leading()) {
                return leader.unary(RequestsGrpc.getAcknowledgeOutcomesMethod(), request);
            }
            Envelope command = envelope(tenant)
                    .setAcknowledgeRequests(
                            AcknowledgeRequests.newBuilder().addAllRequestIds(request.getRequestIdsList()))
                    .build();
            return commit.submit(command)
                    .thenApply(done -> AcknowledgeOutcomesResponse.newBuilder()
                            .setRevision(done.revision())
                            .build());
        });
    }

    private static Envelope.Builder envelope(String tenant) {
        return Envelope.newBuilder()
                .setTenant(tenant)
                .setPrincipal(Callers.current().getPrincipal());
    }

    private static Refused refused(Outcome outcome) {
        return Refused.of(outcome.getRejected().getCode(), outcome.getRejected().getMessage());
    }

    private static GetOutcomeResponse reported(RequestOutcome known) {
        GetOutcomeResponse.Builder reply = GetOutcomeResponse.newBuilder()
                .setRequestId(known.getKey().getRequestId())
                .setRevision(known.getRevision())
                .setExpiresMillis(known.getExpiresMillis());
        if (known.getSealed()) {
            return reply.setState(RequestState.REQUEST_STATE_SEALED).build();
        }
        if (known.getAcknowledged()) {
            return reply.setState(RequestState.REQUEST_STATE_ACKNOWLEDGED).build();
        }
        reply.setState(RequestState.REQUEST_STATE_DONE);
        Outcome outcome = known.getOutcome();
        return (switch (outcome.getResultCase()) {
                    case REJECTED -> reply.setError(refused(outcome).detail());
                    case JOB -> reply.setJob(outcome.getJob());
                    case PLAN -> reply.setPlan(outcome.getPlan());
                    case NODE -> reply.setNode(outcome.getNode());
                    case HOLD -> reply.setHold(outcome.getHold());
                    default -> reply.setAccepted(true);
                })
                .build();
    }
}

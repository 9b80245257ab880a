package io.surestate.server.subsystem.ledger;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.surestate.api.LabelSelector;
import io.surestate.api.Names;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationFilter;
import io.surestate.api.v1.CommitPlanRequest;
import io.surestate.api.v1.CommitPlanResponse;
import io.surestate.api.v1.ConfirmHoldRequest;
import io.surestate.api.v1.ConfirmHoldResponse;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldPlanRequest;
import io.surestate.api.v1.HoldPlanResponse;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListAllocationsRequest;
import io.surestate.api.v1.ListAllocationsResponse;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.ListHistoryResponse;
import io.surestate.api.v1.ListHoldsRequest;
import io.surestate.api.v1.ListHoldsResponse;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.ReleaseAllocationsRequest;
import io.surestate.api.v1.ReleaseAllocationsResponse;
import io.surestate.api.v1.ReleaseHoldRequest;
import io.surestate.api.v1.ReleaseHoldResponse;
import io.surestate.api.v1.RenewHoldRequest;
import io.surestate.api.v1.RenewHoldResponse;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.Role;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.ConfirmHold;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.HoldPlan;
import io.surestate.log.v1.ReleaseAllocations;
import io.surestate.log.v1.ReleaseHold;
import io.surestate.log.v1.RenewHold;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.Pages;
import io.surestate.server.api.Problems;
import io.surestate.server.api.ReadPool;
import io.surestate.server.api.Replies;
import io.surestate.server.api.Visibility;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.replication.commit.CommandOutcome;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.state.ClusterState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The Ledger gRPC service: plans, holds, releases and allocation history. */
public final class LedgerService extends LedgerGrpc.LedgerImplBase {
    private final Mutations mutations;

    private final Pages pages;
    private final ReadPool pool;
    private final LedgerLists lists;

    public LedgerService(Mutations mutations, ApiContext api) {
        this.mutations = mutations;

        this.pages = api.pages();
        this.pool = api.pool();
        this.lists = new LedgerLists(pages);
    }

    @Override
    public void commitPlan(CommitPlanRequest request, StreamObserver<CommitPlanResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            Plan plan = PlanAdmission.admitWithoutEpochs(request.getPlan());
            return mutations.submit(mutation(
                    LedgerGrpc.getCommitPlanMethod(),
                    request,
                    tenant,
                    Envelope.newBuilder().setCommitPlan(CommitPlan.newBuilder().setPlan(plan)),
                    done -> PlanReplies.committed(plan, done)));
        });
    }

    @Override
    public void holdPlan(HoldPlanRequest request, StreamObserver<HoldPlanResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            Problems.duration(
                    "ttl", request.getTtlMillis(), LedgerLimits.HOLD_TTL_MILLIS_MIN, LedgerLimits.HOLD_TTL_MILLIS_MAX);
            Plan plan = PlanAdmission.admitWithoutEpochs(request.getPlan());
            return mutations.submit(mutation(
                    LedgerGrpc.getHoldPlanMethod(),
                    request,
                    tenant,
                    Envelope.newBuilder()
                            .setHoldPlan(HoldPlan.newBuilder().setPlan(plan).setTtlMillis(request.getTtlMillis())),
                    done -> PlanReplies.held(plan, done)));
        });
    }

    @Override
    public void confirmHold(ConfirmHoldRequest request, StreamObserver<ConfirmHoldResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            return submitForOwner(
                    request.getHeader(),
                    state -> state.hold(request.getHold()).map(Hold::getTenant),
                    mutation(
                            LedgerGrpc.getConfirmHoldMethod(),
                            request,
                            tenant,
                            Envelope.newBuilder()
                                    .setConfirmHold(ConfirmHold.newBuilder().setHold(id("hold", request.getHold()))),
                            PlanReplies::confirmed));
        });
    }

    @Override
    public void renewHold(RenewHoldRequest request, StreamObserver<RenewHoldResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            Problems.duration(
                    "ttl", request.getTtlMillis(), LedgerLimits.HOLD_TTL_MILLIS_MIN, LedgerLimits.HOLD_TTL_MILLIS_MAX);
            Problems.range("fencingToken", request.getFencingToken(), 0, Long.MAX_VALUE);
            return submitForOwner(
                    request.getHeader(),
                    state -> state.hold(request.getHold()).map(Hold::getTenant),
                    mutation(
                            LedgerGrpc.getRenewHoldMethod(),
                            request,
                            tenant,
                            Envelope.newBuilder()
                                    .setRenewHold(RenewHold.newBuilder()
                                            .setHold(id("hold", request.getHold()))
                                            .setTtlMillis(request.getTtlMillis())
                                            .setFencingToken(request.getFencingToken())),
                            PlanReplies::renewed));
        });
    }

    @Override
    public void releaseHold(ReleaseHoldRequest request, StreamObserver<ReleaseHoldResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            return submitForOwner(
                    request.getHeader(),
                    state -> state.hold(request.getHold()).map(Hold::getTenant),
                    mutation(
                            LedgerGrpc.getReleaseHoldMethod(),
                            request,
                            tenant,
                            Envelope.newBuilder()
                                    .setReleaseHold(ReleaseHold.newBuilder().setHold(id("hold", request.getHold()))),
                            done -> ReleaseHoldResponse.newBuilder()
                                    .setRevision(done.revision())
                                    .setHold(done.outcome().getHold())
                                    .build()));
        });
    }

    @Override
    public void releaseAllocations(
            ReleaseAllocationsRequest request, StreamObserver<ReleaseAllocationsResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            checkRelease(request);
            return submitForOwner(
                    request.getHeader(),
                    state -> request.getName().isEmpty() ? owner(state, request) : Optional.of(tenant),
                    mutation(
                            LedgerGrpc.getReleaseAllocationsMethod(),
                            request,
                            tenant,
                            Envelope.newBuilder()
                                    .setReleaseAllocations(ReleaseAllocations.newBuilder()
                                            .setName(request.getName())
                                            .addAllAllocations(request.getAllocationsList())),
                            done -> ReleaseAllocationsResponse.newBuilder()
                                    .setRevision(done.revision())
                                    .setReleased(done.outcome().getReleased().getCount())
                                    .build()));
        });
    }

    private static <Q extends Message, R> Mutations.Mutation<Q, R> mutation(
            MethodDescriptor<Q, R> method,
            Q request,
            String tenant,
            Envelope.Builder command,
            Function<CommandOutcome, R> reply) {
        command.setAnyOwner(Callers.current().getRole() == Role.ROLE_ADMIN);
        Plan plan = command.hasHoldPlan()
                ? command.getHoldPlan().getPlan()
                : command.getCommitPlan().getPlan();
        return new Mutations.Mutation<>(
                method, request, tenant, command, view -> PlanAdmission.epochRefusal(view.state(), plan), reply);
    }

    /** Acts for the tenant that owns what the request names by id, if the caller may act on any and has named none. */
    private <Q extends Message, R> CompletableFuture<R> submitForOwner(
            RequestHeader header, Function<ClusterState, Optional<String>> owner, Mutations.Mutation<Q, R> ask) {
        if (!Authorizer.spansTenants(header.getTenant())) {
            return mutations.submit(ask);
        }
        return mutations.submit(
                ask.method(), ask.request(), view -> owner.apply(view.state()).isPresent(), view -> {
                    owner.apply(view.state()).ifPresent(ask.command()::setTenant);
                    return ask;
                });
    }

    /** That of the first listed allocation. */
    private static Optional<String> owner(ClusterState state, ReleaseAllocationsRequest request) {
        return request.getAllocationsList().stream()
                .flatMap(ref -> state.allocation(ref.getNode(), ref.getId()).stream())
                .map(Allocation::getTenant)
                .findFirst();
    }

    private static void checkRelease(ReleaseAllocationsRequest request) {
        boolean named = !request.getName().isEmpty();
        if (named == request.getAllocationsCount() > 0) {
            throw Problems.invalid("name: " + (named ? "set beside allocations" : "empty, without allocations")
                    + " (expected: either a name or allocations)");
        }
        if (named) {
            Problems.require(Names.subdomainProblem("name", request.getName()));
        }
        Problems.range("allocations", request.getAllocationsCount(), 0, LedgerLimits.PLACEMENTS_PER_PLAN_MAX);
        request.getAllocationsList().forEach(ref -> PlanAdmission.ref("allocations", ref));
    }

    @Override
    public void listAllocations(ListAllocationsRequest request, StreamObserver<ListAllocationsResponse> caller) {
        Replies.longRead(
                caller,
                () -> {
                    Authorizer.queueFilter(request.getFilter().getTenant());
                    Problems.require(LabelSelector.problem(
                            "filter.labelSelector", request.getFilter().getLabelSelectorList()));
                    return pages.start(request.getRead(), request.getPage());
                },
                start -> pool.submit("allocations", () -> {
                    AllocationFilter filter = request.getFilter();
                    return lists.allocations(
                            filter.toBuilder()
                                    .setTenant(Authorizer.queueFilter(filter.getTenant()))
                                    .setJobUid(JobScope.uid(start.view(), filter.getJobUid()))
                                    .build(),
                            Visibility.current(),
                            start);
                }));
    }

    @Override
    public void listHolds(ListHoldsRequest request, StreamObserver<ListHoldsResponse> caller) {
        Replies.read(caller, () -> {
            String tenant = Authorizer.tenantFilter(request.getTenant());
            Problems.require(LabelSelector.problem("labelSelector", request.getLabelSelectorList()));
            return pages.start(request.getRead(), request.getPage())
                    .thenApply(start ->
                            lists.holds(request.toBuilder().setTenant(tenant).build(), start));
        });
    }

    @Override
    public void listHistory(ListHistoryRequest request, StreamObserver<ListHistoryResponse> caller) {
        Replies.longRead(
                caller,
                () -> {
                    if (request.getSubjectCase() == ListHistoryRequest.SubjectCase.SUBJECT_NOT_SET
                            || (request.hasWithoutJob() && !request.getWithoutJob())) {
                        throw Problems.invalid(
                                "subject: empty (expected: allocation, device, node, jobUid or withoutJob)");
                    }
                    if (request.hasCapacitySinceMillis()) {
                        Authorizer.requireAllTenants("capacitySinceMillis");
                    }
                    return pages.startOrContinue(request.getRead(), request.getPage());
                },
                start -> pool.submit(
                        "history",
                        () -> lists.history(
                                request.hasJobUid()
                                        ? request.toBuilder()
                                                .setJobUid(JobScope.uid(start.view(), request.getJobUid()))
                                                .build()
                                        : request,
                                Authorizer.queueFilter(""),
                                Visibility.current(),
                                start)));
    }

    private static String id(String field, String requested) {
        Problems.require(Names.requestIdProblem(field, requested));
        return requested;
    }
}

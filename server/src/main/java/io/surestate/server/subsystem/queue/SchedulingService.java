package io.surestate.server.subsystem.queue;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.surestate.api.Names;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.CreateReservationRequest;
import io.surestate.api.v1.CreateReservationResponse;
import io.surestate.api.v1.DeleteReservationRequest;
import io.surestate.api.v1.DeleteReservationResponse;
import io.surestate.api.v1.DeleteTenantRequest;
import io.surestate.api.v1.DeleteTenantResponse;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ExplainJobRequest;
import io.surestate.api.v1.ExplainJobResponse;
import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.GetQueueResponse;
import io.surestate.api.v1.GetTopologyRequest;
import io.surestate.api.v1.GetTopologyResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.ListReservationsRequest;
import io.surestate.api.v1.ListReservationsResponse;
import io.surestate.api.v1.ListTenantsRequest;
import io.surestate.api.v1.ListTenantsResponse;
import io.surestate.api.v1.PutTenantRequest;
import io.surestate.api.v1.PutTenantResponse;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.SetQueueSettingsRequest;
import io.surestate.api.v1.SetQueueSettingsResponse;
import io.surestate.log.v1.CreateReservation;
import io.surestate.log.v1.DeleteReservation;
import io.surestate.log.v1.DeleteTenant;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutTenant;
import io.surestate.log.v1.SetQueueSettings;
import io.surestate.scheduler.calendar.Window;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.Problems;
import io.surestate.server.api.ReadPool;
import io.surestate.server.api.Reads;
import io.surestate.server.api.Replies;
import io.surestate.server.api.RequestDeadline;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.api.request.NamedNodes;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.commit.CommandOutcome;
import io.surestate.server.subsystem.job.JobAdmission;
import io.surestate.server.subsystem.job.TypeAdmission;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.resource.TenantHandler;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** The Scheduling gRPC service. Any server lists tenants and reservations; everything else goes to the leader. */
public final class SchedulingService extends SchedulingGrpc.SchedulingImplBase {
    private final Mutations mutations;
    private final QueueQueries queries;
    private final Reads reads;
    private final ReadPool pool;
    private final LeaderCalls leader;
    private final BiFunction<ClusterState, Job, Job> completeDraft;

    /** @param completeDraft gives a draft the classes, the defaults and the type that a submission would get */
    public SchedulingService(
            Mutations mutations,
            QueueQueries queries,
            BiFunction<ClusterState, Job, Job> completeDraft,
            ApiContext api) {
        this.completeDraft = completeDraft;
        this.mutations = mutations;
        this.queries = queries;
        this.reads = api.reads();
        this.pool = api.pool();
        this.leader = api.leader();
    }

    @Override
    public void createTenant(PutTenantRequest request, StreamObserver<PutTenantResponse> caller) {
        Replies.mutation(request, caller, () -> putTenant(SchedulingGrpc.getCreateTenantMethod(), request, true));
    }

    @Override
    public void updateTenant(PutTenantRequest request, StreamObserver<PutTenantResponse> caller) {
        Replies.mutation(request, caller, () -> putTenant(SchedulingGrpc.getUpdateTenantMethod(), request, false));
    }

    private CompletableFuture<PutTenantResponse> putTenant(
            MethodDescriptor<PutTenantRequest, PutTenantResponse> method, PutTenantRequest request, boolean create) {
        PutTenant.Builder command = PutTenant.newBuilder()
                .setTenant(PolicyAdmission.tenant(request.getTenant()))
                .setCreate(create);
        return mutations.submit(new Mutations.Mutation<>(
                method,
                request,
                Authorizer.tenant(request.getHeader().getTenant()),
                Envelope.newBuilder().setPutTenant(command),
                view -> Problems.belowLevel(view, TenantHandler.levelFor(command.getTenant())),
                done -> PutTenantResponse.newBuilder()
                        .setTenant(done.outcome().getTenant())
                        .setRevision(done.revision())
                        .build()));
    }

    @Override
    public void deleteTenant(DeleteTenantRequest request, StreamObserver<DeleteTenantResponse> caller) {
        Replies.mutation(request, caller, () -> {
            Problems.require(Names.subdomainProblem("name", request.getName()));
            return mutate(
                    SchedulingGrpc.getDeleteTenantMethod(),
                    request,
                    request.getHeader(),
                    Envelope.newBuilder()
                            .setDeleteTenant(DeleteTenant.newBuilder().setName(request.getName())),
                    done -> DeleteTenantResponse.newBuilder()
                            .addAllWarnings(
                                    ResourceKinds.TENANT
                                            .deletionWarning(
                                                    reads.after(done.revision()).state(), request.getName())
                                            .stream()
                                            .toList())
                            .setRevision(done.revision())
                            .build());
        });
    }

    @Override
    public void listTenants(ListTenantsRequest request, StreamObserver<ListTenantsResponse> caller) {
        Replies.read(caller, () -> {
            String own = Authorizer.tenantFilter("");
            List<String> memberships = Callers.current().getTenantsList();
            return reads.view(request.getRead())
                    .thenApply(view -> ListTenantsResponse.newBuilder()
                            .addAllTenants(view.state().policy().tenants().stream()
                                    .filter(tenant -> own.isEmpty()
                                            || tenant.getName().equals(own)
                                            || memberships.contains(tenant.getName()))
                                    .toList())
                            .setRevision(view.revision())
                            .build());
        });
    }

    @Override
    public void createReservation(CreateReservationRequest request, StreamObserver<CreateReservationResponse> caller) {
        AdvanceReservation given = request.getReservation();
        Replies.mutation(
                request,
                caller,
                () -> NamedNodes.hasDomain(given.getNodesList())
                        ? reads.linearizable()
                                .thenCompose(Callers.bound(
                                        view -> reserve(request, new NamedNodes(view.state()).resolve(given))))
                        : reserve(request, given));
    }

    private CompletableFuture<CreateReservationResponse> reserve(
            CreateReservationRequest request, AdvanceReservation resolved) {
        CreateReservation.Builder command =
                CreateReservation.newBuilder().setReservation(Problems.admit(ResourceKinds.RESERVATION, resolved));
        return mutate(
                SchedulingGrpc.getCreateReservationMethod(),
                request,
                request.getHeader(),
                Envelope.newBuilder().setCreateReservation(command),
                done -> CreateReservationResponse.newBuilder()
                        .setRevision(done.revision())
                        .build());
    }

    @Override
    public void deleteReservation(DeleteReservationRequest request, StreamObserver<DeleteReservationResponse> caller) {
        Replies.mutation(request, caller, () -> {
            Problems.require(Names.labelProblem("name", request.getName()));
            return mutate(
                    SchedulingGrpc.getDeleteReservationMethod(),
                    request,
                    request.getHeader(),
                    Envelope.newBuilder()
                            .setDeleteReservation(DeleteReservation.newBuilder().setName(request.getName())),
                    done -> DeleteReservationResponse.newBuilder()
                            .setRevision(done.revision())
                            .build());
        });
    }

    @Override
    public void listReservations(ListReservationsRequest request, StreamObserver<ListReservationsResponse> caller) {
        Replies.read(caller, () -> {
            String own = Authorizer.tenantFilter("");
            return reads.view(request.getRead()).thenApply(view -> {
                ListReservationsResponse.Builder response =
                        ListReservationsResponse.newBuilder().setRevision(view.revision());
                view.state()
                        .policy()
                        .reservations()
                        .forEach(reservation -> response.addReservations(shown(view, reservation, own)));
                return response.build();
            });
        });
    }

    private static AdvanceReservation shown(StateView view, AdvanceReservation reservation, String own) {
        AdvanceReservation.Builder shown =
                ResourceKinds.RESERVATION.visible(view.state(), reservation, own).orElseThrow().toBuilder();
        Window.notEndedAt(reservation, System.currentTimeMillis())
                .ifPresent(window -> shown.setNextStartMillis(window.start()));
        return shown.build();
    }

    @Override
    public void setQueueSettings(SetQueueSettingsRequest request, StreamObserver<SetQueueSettingsResponse> caller) {
        Replies.mutation(
                request,
                caller,
                () -> mutate(
                        SchedulingGrpc.getSetQueueSettingsMethod(),
                        request,
                        request.getHeader(),
                        Envelope.newBuilder()
                                .setSetQueueSettings(SetQueueSettings.newBuilder()
                                        .setSettings(PolicyAdmission.settings(request.getSettings()))),
                        done -> SetQueueSettingsResponse.newBuilder()
                                .setRevision(done.revision())
                                .build()));
    }

    private <Q extends Message, R> CompletableFuture<R> mutate(
            MethodDescriptor<Q, R> method,
            Q request,
            RequestHeader header,
            Envelope.Builder command,
            Function<CommandOutcome, R> reply) {
        return mutations.submit(
                new Mutations.Mutation<>(method, request, Authorizer.tenant(header.getTenant()), command, reply));
    }

    @Override
    public void getQueue(GetQueueRequest request, StreamObserver<GetQueueResponse> caller) {
        // The reasons of hundreds of jobs can take longer than the wait for a quorum may.
        Replies.longRead(
                caller,
                () -> {
                    GetQueueRequest visible = request.toBuilder()
                            .setTenant(Authorizer.queueFilter(request.getTenant()))
                            .build();
                    Problems.range("limit", request.getLimit(), 0, SchedulingLimits.ESTIMATED_JOBS_MAX);
                    return reads.linearizable().thenApply(view -> Map.entry(view, visible));
                },
                confirmed -> leader.leading()
                        ? queries.queue(confirmed.getKey(), confirmed.getValue())
                        : leader.unary(SchedulingGrpc.getGetQueueMethod(), request, RequestDeadline.longReadMillis()));
    }

    @Override
    public void getTopology(GetTopologyRequest request, StreamObserver<GetTopologyResponse> caller) {
        onLeader(
                SchedulingGrpc.getGetTopologyMethod(),
                request,
                caller,
                () -> view -> pool.submit("topology", () -> queries.topology(view)));
    }

    @Override
    public void explainJob(ExplainJobRequest request, StreamObserver<ExplainJobResponse> caller) {
        onLeader(SchedulingGrpc.getExplainJobMethod(), request, caller, () -> {
            JobScope scope = JobScope.toRead(
                    request.getTenant().isEmpty() ? request.getDraft().getTenant() : request.getTenant());
            if (request.hasDraft() && !request.getJob().isEmpty()) {
                throw Problems.invalid("job: given with draft (expected: one of them)");
            }
            if (request.hasDraft() && !scope.origin().isEmpty()) {
                throw Refused.of(
                        ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                        "draft: given by a peer region (expected: a job that it has sent)");
            }
            return view -> {
                Job job = request.hasDraft()
                        ? draft(view.state(), request.getDraft(), scope.tenant())
                        : scope.require(view, request.getJob());
                boolean whole = scope.visibility().hasAccessTo(job.getPrincipal());
                return (request.hasDraft()
                                ? queries.explainDraft(view, job, request.getAllowPartial())
                                : queries.explain(view, job, request.getAllowPartial()))
                        .thenApply(explanation -> explained(job, whole)
                                .setExplanation(explanation)
                                .setRevision(view.revision())
                                .build());
            };
        });
    }

    private Job draft(ClusterState state, Job request, String tenant) {
        Job valid = JobAdmission.admit(request, tenant, Callers.current().getPrincipal());
        return completeDraft.apply(state, TypeAdmission.admit(request.getSpec(), valid));
    }

    /** @param whole whether the caller may learn why the job has its type, which quotes its command */
    private static ExplainJobResponse.Builder explained(Job job, boolean whole) {
        ExplainJobResponse.Builder reply = ExplainJobResponse.newBuilder().setName(job.getName());
        if (job.getStatus().hasRouting()) {
            reply.setRouting(job.getStatus().getRouting());
        }
        return whole && job.getSpec().hasClassification()
                ? reply.setClassification(job.getSpec().getClassification())
                : reply;
    }

    /**
     * Answers on the leader from a linearizable view, or forwards the request to it.
     *
     * @param admitted checks the request on any server, and returns how the leader answers it
     */
    private <Q, R> void onLeader(
            MethodDescriptor<Q, R> method,
            Q request,
            StreamObserver<R> caller,
            Supplier<Function<StateView, CompletableFuture<R>>> admitted) {
        if (leader.leading()) {
            Replies.confirmedRead(caller, () -> {
                Function<StateView, CompletableFuture<R>> answer = admitted.get();
                return reads.linearizable().thenApply(view -> () -> answer.apply(view));
            });
        } else {
            Replies.read(caller, () -> {
                var _ = admitted.get();
                return leader.unary(method, request);
            });
        }
    }
}

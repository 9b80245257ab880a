package io.surestate.server.subsystem.resource;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.surestate.api.ConfigResources;
import io.surestate.api.Names;
import io.surestate.api.Services;
import io.surestate.api.Tokens;
import io.surestate.api.limits.MaintenanceLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ApplyResourcesRequest;
import io.surestate.api.v1.ChangeResourcesResponse;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.DeleteResourcesRequest;
import io.surestate.api.v1.DiffResourcesRequest;
import io.surestate.api.v1.DiffResourcesResponse;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetResourceRequest;
import io.surestate.api.v1.GetResourceResponse;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.ListResourcesRequest;
import io.surestate.api.v1.ListResourcesResponse;
import io.surestate.api.v1.ReadOptions;
import io.surestate.api.v1.ResourceAction;
import io.surestate.api.v1.ResourceRef;
import io.surestate.api.v1.Service;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Reads;
import io.surestate.server.api.Replies;
import io.surestate.server.api.Visibility;
import io.surestate.server.api.VisibleResources;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.api.request.NamedNodes;
import io.surestate.server.attestation.CollateralExpiry;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.job.CheckpointAdmission;
import io.surestate.server.subsystem.secret.JobSeals;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.resource.ResourceKind;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Implements the Configuration gRPC service. Any server reads; changes go to the leader. */
final class ConfigurationService extends ConfigurationGrpc.ConfigurationImplBase {
    private final Mutations mutations;
    private final Reads reads;
    private final ResourceAdmission admission;
    private final JobSeals seals;

    ConfigurationService(Mutations mutations, Reads reads, ResourceAdmission admission, JobSeals seals) {
        this.seals = seals;
        this.mutations = mutations;
        this.reads = reads;
        this.admission = admission;
    }

    @Override
    public void applyResources(ApplyResourcesRequest request, StreamObserver<ChangeResourcesResponse> caller) {
        Replies.mutation(request, caller, () -> {
            request.getResourcesList().forEach(ResourceAccess::requireApply);
            request.getExpectedList().forEach(ResourceAccess::requireApply);
            return withDomainsResolved(request.getResourcesList(), resources -> apply(request, resources));
        });
    }

    /** Continues with the resources, in which the names of domains are resolved. */
    private <R> CompletableFuture<R> withDomainsResolved(
            List<ConfigResource> given, Function<List<ConfigResource>, CompletableFuture<R>> next) {
        if (given.stream().noneMatch(NamedNodes::namesDomain)) {
            return next.apply(given);
        }
        long reservations =
                given.stream().filter(ConfigResource::hasReservation).count();
        if (reservations > 0) {
            Problems.range("reservations", reservations, 1, SchedulingLimits.RESERVATIONS_MAX);
        }
        Problems.range(
                "maintenances",
                given.stream().filter(ConfigResource::hasMaintenance).count(),
                0,
                MaintenanceLimits.MAINTENANCES_MAX);
        return reads.linearizable().thenCompose(Callers.bound(view -> {
            NamedNodes nodes = new NamedNodes(view.state());
            return next.apply(given.stream().map(nodes::resolve).toList());
        }));
    }

    private CompletableFuture<ChangeResourcesResponse> apply(
            ApplyResourcesRequest request, List<ConfigResource> resources) {
        List<ConfigResource> admitted = admission.admit(
                ResourceAccess.inTenant(resources, request.getHeader().getTenant()));
        if (admitted.stream().noneMatch(ConfigResource::hasService)) {
            return mutations.submit(put(request, admitted));
        }
        return mutations.submit(
                ConfigurationGrpc.getApplyResourcesMethod(),
                request,
                view -> false,
                view -> put(
                                request,
                                stored(
                                        view,
                                        resources,
                                        admitted,
                                        request.getHeader().getValidateOnly()))
                        .withFingerprints(seals.fingerprints(view.state(), request)));
    }

    /** Returns the admitted objects in the form in which they are stored. */
    private List<ConfigResource> stored(
            StateView view, List<ConfigResource> given, List<ConfigResource> admitted, boolean dryRun) {
        ServiceSeals services = new ServiceSeals(view.state(), seals, dryRun);
        return ResourceAdmission.withStoredDefaults(
                view,
                given,
                admitted.stream()
                        .map(resource -> withCheckpoints(view, resource))
                        .map(services::seal)
                        .toList());
    }

    /** All replicas get the step that was meant when their template was applied. */
    private static ConfigResource withCheckpoints(StateView view, ConfigResource resource) {
        if (!resource.hasService()) {
            return resource;
        }
        Service given = resource.getService();
        JobSpec template = new CheckpointAdmission(
                        view, given.getTenant(), Callers.current().getPrincipal())
                .ofTemplate(
                        given.getTemplate(),
                        ResourceKinds.SERVICE
                                .in(view.state())
                                .getOrDefault(Services.key(given), Service.getDefaultInstance()));
        return resource.toBuilder()
                .setService(given.toBuilder().setTemplate(template))
                .build();
    }

    private Mutations.Mutation<ApplyResourcesRequest, ChangeResourcesResponse> put(
            ApplyResourcesRequest request, List<ConfigResource> admitted) {
        return change(
                ConfigurationGrpc.getApplyResourcesMethod(),
                request,
                Authorizer.tenant(request.getHeader().getTenant()),
                Envelope.newBuilder()
                        .setPutResources(PutResources.newBuilder()
                                .addAllResources(ResourceAccess.withLogin(admitted))
                                .addAllExpected(ResourceAdmission.expected(request.getExpectedList()))),
                admitted.stream()
                        .map(resource -> ResourceRef.newBuilder()
                                .setKind(ConfigResources.kind(resource))
                                .setName(ConfigResources.name(resource))
                                .build())
                        .toList());
    }

    @Override
    public void deleteResources(DeleteResourcesRequest request, StreamObserver<ChangeResourcesResponse> caller) {
        Replies.mutation(request, caller, () -> {
            request.getResourcesList().forEach(ResourceAccess::requireDelete);
            return Visibility.current().isLoginMember()
                    ? reads.linearizable().thenCompose(Callers.bound(view -> delete(request, view.state())))
                    : delete(request, ClusterState.empty());
        });
    }

    /** Only the names of a Unix login depend on the state. */
    private CompletableFuture<ChangeResourcesResponse> delete(DeleteResourcesRequest request, ClusterState state) {
        List<ResourceRef> references = ResourceAdmission.references(request.getResourcesList().stream()
                .map(named -> named.toBuilder()
                        .setName(ResourceAccess.key(
                                state,
                                named.getKind(),
                                named.getName(),
                                request.getHeader().getTenant(),
                                Authorizer::tenant))
                        .build())
                .toList());
        DeleteResources.Builder command =
                DeleteResources.newBuilder().addAllResources(references).setIgnoreMissing(request.getIgnoreMissing());
        return mutations.submit(change(
                ConfigurationGrpc.getDeleteResourcesMethod(),
                request,
                Authorizer.tenantOfRequest(request.getHeader().getTenant()),
                Envelope.newBuilder().setDeleteResources(command),
                references));
    }

    private <Q extends Message> Mutations.Mutation<Q, ChangeResourcesResponse> change(
            MethodDescriptor<Q, ChangeResourcesResponse> method,
            Q request,
            String tenant,
            Envelope.Builder command,
            List<ResourceRef> objects) {
        List<ConfigResource> put = List.copyOf(command.getPutResources().getResourcesList());
        List<String> expiring = put.stream()
                .filter(ConfigResource::hasAttestation)
                .flatMap(resource -> CollateralExpiry.warning(resource.getAttestation(), Instant.now()).stream())
                .toList();
        int level = objects.stream()
                .flatMap(object -> ResourceKinds.named(object.getKind()).stream())
                .mapToInt(ResourceKind::level)
                .reduce(ResourceKinds.levelOf(put), Math::max);
        return new Mutations.Mutation<>(
                method,
                request,
                tenant,
                command.setOwnServicesOnly(Visibility.current().isMember()),
                view -> admission.refusal(view, put).or(() -> Problems.belowLevel(view, level)),
                done -> {
                    ChangeResourcesResponse.Builder response = ChangeResourcesResponse.newBuilder()
                            .setRevision(done.revision())
                            .addAllWarnings(expiring);
                    for (int i = 0; i < objects.size(); i++) {
                        response.addResultsBuilder()
                                .setKind(objects.get(i).getKind())
                                .setName(objects.get(i).getName())
                                .setAction(done.outcome().getResources().getActions(i));
                        if (done.outcome().getResources().getActions(i) == ResourceAction.RESOURCE_ACTION_DELETED) {
                            deletionWarning(reads.after(done.revision()), objects.get(i))
                                    .ifPresent(response::addWarnings);
                        } else if (done.outcome().getResources().getActions(i)
                                == ResourceAction.RESOURCE_ACTION_UPDATED) {
                            ownerWarning(reads.after(done.revision()), objects.get(i))
                                    .ifPresent(response::addWarnings);
                        }
                    }
                    return response.build();
                });
    }

    /** Whoever changes what a service runs becomes its owner. */
    private static Optional<String> ownerWarning(StateView view, ResourceRef changed) {
        return Optional.ofNullable(ResourceKinds.SERVICE.in(view.state()).get(changed.getName()))
                .filter(service -> changed.getKind().equals(ResourceKinds.SERVICE.name())
                        && service.getStatus().hasStable())
                .filter(service ->
                        !service.getStatus().getStable().getPrincipal().equals(service.getPrincipal()))
                .map(service -> "service " + changed.getName() + " belonged to "
                        + service.getStatus().getStable().getPrincipal() + "; its new replicas run as "
                        + service.getPrincipal());
    }

    private static Optional<String> deletionWarning(StateView view, ResourceRef deleted) {
        return ResourceKinds.named(deleted.getKind())
                .flatMap(kind -> kind.deletionWarning(view.state(), deleted.getName()));
    }

    @Override
    public void diffResources(DiffResourcesRequest request, StreamObserver<DiffResourcesResponse> caller) {
        Replies.read(caller, () -> {
            if (request.getResourcesCount() == 0
                    || !request.getResourcesList().stream().allMatch(ConfigResource::hasService)) {
                Authorizer.requireAllTenants("Configuration/DiffResources");
            }
            return withDomainsResolved(request.getResourcesList(), resources -> diff(request.getRead(), resources));
        });
    }

    private CompletableFuture<DiffResourcesResponse> diff(ReadOptions read, List<ConfigResource> resources) {
        List<ConfigResource> admitted = admission.admit(ResourceAccess.inTenant(resources, ""));
        return reads.view(read).thenApply(Callers.bound(view -> {
            List<ConfigResource> stored = stored(view, resources, admitted, true);
            admission.refusal(view, stored).ifPresent(refused -> {
                throw refused;
            });
            return ResourceDiffs.of(view, stored);
        }));
    }

    @Override
    public void getResource(GetResourceRequest request, StreamObserver<GetResourceResponse> caller) {
        Replies.read(caller, () -> {
            VisibleResources visible = VisibleResources.of("kind", List.of(request.getKind()));
            ResourceKind<?> kind = visible.kinds().get(0);
            return reads.view(request.getRead()).thenApply(Callers.bound(view -> {
                String key = ResourceAccess.key(
                        view.state(), kind.name(), request.getName(), request.getTenant(), Authorizer::tenantToRead);
                return GetResourceResponse.newBuilder()
                        .setResource(Optional.ofNullable(kind.in(view.state()).get(key))
                                .flatMap(object -> visible.shown(view.state(), kind.id(), object))
                                .orElseThrow(() -> Refused.of(
                                        ErrorCode.ERROR_CODE_NOT_FOUND,
                                        Tokens.redact(Names.message(kind.name(), key, expectedName(kind))))))
                        .setRevision(view.revision())
                        .build();
            }));
        });
    }

    private static String expectedName(ResourceKind<?> kind) {
        return kind.id() == ConfigResource.KindCase.RULES
                ? "a job type whose weights were set; ssctl rules list shows the default weights too"
                : "one that ssctl get " + kind.name() + " shows";
    }

    @Override
    public void listResources(ListResourcesRequest request, StreamObserver<ListResourcesResponse> caller) {
        Replies.read(caller, () -> {
            VisibleResources visible = request.getKindsCount() == 0
                    ? VisibleResources.all().exported()
                    : VisibleResources.of("kinds", request.getKindsList());
            return reads.view(request.getRead())
                    .thenApply(view -> ListResourcesResponse.newBuilder()
                            .addAllResources(visible.in(view.state()).toList())
                            .setRevision(view.revision())
                            .build());
        });
    }
}

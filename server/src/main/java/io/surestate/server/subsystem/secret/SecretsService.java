package io.surestate.server.subsystem.secret;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.surestate.api.Names;
import io.surestate.api.SecretRefs;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.SecretLimits;
import io.surestate.api.v1.DeleteSecretRequest;
import io.surestate.api.v1.DeleteSecretResponse;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.ListSecretsRequest;
import io.surestate.api.v1.ListSecretsResponse;
import io.surestate.api.v1.ReencryptSecretsRequest;
import io.surestate.api.v1.ReencryptSecretsResponse;
import io.surestate.api.v1.ResourceAction;
import io.surestate.api.v1.ResourceRef;
import io.surestate.api.v1.Secret;
import io.surestate.api.v1.SecretValue;
import io.surestate.api.v1.SecretValues;
import io.surestate.api.v1.SecretsGrpc;
import io.surestate.api.v1.SetSecretRequest;
import io.surestate.api.v1.SetSecretResponse;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.PageFill;
import io.surestate.server.api.Pages;
import io.surestate.server.api.Permission;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Replies;
import io.surestate.server.api.Visibility;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.resource.SecretKind;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The Secrets gRPC service. Any server lists; only the leader encrypts. No message shows a value. */
final class SecretsService extends SecretsGrpc.SecretsImplBase {
    /** Of the secrets in one command. */
    private static final int REENCRYPTED_BYTES_MAX = 512 << 10;

    private final Mutations mutations;
    private final Pages pages;
    private final KeyFile keyFile;
    private final JobSeals seals;

    SecretsService(Mutations mutations, Pages pages, KeyFile keyFile, JobSeals seals) {
        this.mutations = mutations;
        this.pages = pages;
        this.keyFile = keyFile;
        this.seals = seals;
    }

    @Override
    public void setSecret(SetSecretRequest request, StreamObserver<SetSecretResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            SecretValues values = admit(request);
            Secret secret = Secret.newBuilder()
                    .setId(SecretKind.id(tenant, request.getName(), owner()))
                    .setOwner(owner())
                    .setTenant(tenant)
                    .setName(request.getName())
                    .addAllKeys(values.getValuesList().stream()
                            .map(SecretValue::getKey)
                            .toList())
                    .setUpdatedMillis(System.currentTimeMillis())
                    .setUpdatedBy(Callers.current().getPrincipal())
                    .build();
            return mutations.submit(SecretsGrpc.getSetSecretMethod(), request, view -> true, view -> {
                Keyring keys = keyFile.require();
                return new Mutations.Mutation<>(
                                SecretsGrpc.getSetSecretMethod(),
                                request,
                                tenant,
                                Envelope.newBuilder()
                                        .setPutResources(PutResources.newBuilder()
                                                .addResources(ResourceKinds.SECRET.wrap(keys.encrypt(secret, values)))),
                                done -> SetSecretResponse.newBuilder()
                                        .setCreated(
                                                done.outcome().getResources().getActions(0)
                                                        == ResourceAction.RESOURCE_ACTION_CREATED)
                                        .setRevision(done.revision())
                                        .build())
                        .withFingerprints(keys.fingerprints(values));
            });
        });
    }

    /** The secrets of members and of Unix logins are private. Empty = the caller's are shared by the tenant. */
    private static String owner() {
        Identity caller = Callers.current();
        return Visibility.current().isMember() || Authorizer.isLogin(caller) ? caller.getPrincipal() : "";
    }

    private static SecretValues admit(SetSecretRequest request) {
        Problems.require(Names.subdomainProblem("name", request.getName()));
        Problems.range("keys", request.getValuesCount(), 1, SecretLimits.KEYS_MAX);
        Map<String, ByteString> sorted = new TreeMap<>();
        for (SecretValue value : request.getValuesList()) {
            Problems.require(SecretRefs.keyProblem("key", value.getKey()));
            if (sorted.put(value.getKey(), value.getValue()) != null) {
                throw Problems.invalid(Names.message("key", value.getKey(), "each key once"));
            }
        }
        Problems.range(
                "values (bytes)",
                sorted.values().stream().mapToLong(ByteString::size).sum(),
                0,
                SecretLimits.SECRET_BYTES_MAX);
        SecretValues.Builder values = SecretValues.newBuilder().setName(request.getName());
        sorted.forEach((key, value) -> values.addValuesBuilder().setKey(key).setValue(value));
        return values.build();
    }

    @Override
    public void deleteSecret(DeleteSecretRequest request, StreamObserver<DeleteSecretResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            String name = request.getName();
            Problems.require(Names.subdomainProblem("name", name));
            if (!request.getOwner().isEmpty()) {
                Authorizer.requireRole(Callers.current(), Permission.TOKENS, "DeleteSecret with an owner");
                Problems.length("owner", request.getOwner(), ApiLimits.NAME_CHARS_MAX);
            }
            String id = SecretKind.id(tenant, name, request.getOwner().isEmpty() ? owner() : request.getOwner());
            ResourceRef.Builder secret = ResourceRef.newBuilder()
                    .setKind(ResourceKinds.SECRET.name())
                    .setName(id);
            return mutations.submit(new Mutations.Mutation<>(
                    SecretsGrpc.getDeleteSecretMethod(),
                    request,
                    tenant,
                    Envelope.newBuilder()
                            .setDeleteResources(DeleteResources.newBuilder().addResources(secret)),
                    view -> (ResourceKinds.SECRET.in(view.state()).containsKey(id)
                            ? Optional.empty()
                            : Optional.of(Refused.of(
                                    ErrorCode.ERROR_CODE_NOT_FOUND,
                                    owner().isEmpty()
                                            ? SecretUse.notFound(tenant, name)
                                            : Names.message(
                                                    "secret",
                                                    name,
                                                    "one of your own in tenant " + tenant
                                                            + "; see ssctl secret list")))),
                    done -> DeleteSecretResponse.newBuilder()
                            .setRevision(done.revision())
                            .build()));
        });
    }

    @Override
    public void listSecrets(ListSecretsRequest request, StreamObserver<ListSecretsResponse> caller) {
        Replies.read(caller, () -> {
            String tenant = Authorizer.tenantFilter(request.getTenant());
            Visibility visibility = Visibility.current();
            return pages.start(request.getRead(), request.getPage())
                    .thenApply(start -> page(tenant, visibility, start));
        });
    }

    private ListSecretsResponse page(String tenant, Visibility visibility, Pages.Start start) {
        ClusterState state = start.view().state();
        ListSecretsResponse.Builder page = ListSecretsResponse.newBuilder();
        PageFill fill = new PageFill(start);
        for (Secret stored :
                ResourceKinds.SECRET.in(state).tailMap(start.afterKey() + "\0").values()) {
            Optional<Secret> shown = ResourceKinds.SECRET
                    .visible(state, stored, tenant)
                    .filter(secret -> secret.getOwner().isEmpty() || visibility.hasAccessTo(secret.getOwner()));
            if (shown.isPresent() && fill.full()) {
                page.getPageBuilder()
                        .setNextPageToken(pages.next(
                                start,
                                page.getSecrets(page.getSecretsCount() - 1).getId()));
                break;
            }
            shown.ifPresent(fill::add);
            shown.ifPresent(page::addSecrets);
        }
        return page.build();
    }

    @Override
    public void reencryptSecrets(ReencryptSecretsRequest request, StreamObserver<ReencryptSecretsResponse> caller) {
        Replies.mutation(
                request,
                caller,
                () -> mutations.submit(
                        SecretsGrpc.getReencryptSecretsMethod(),
                        request,
                        view -> false,
                        view -> reencryption(request, view.state())));
    }

    /** The expected revisions keep it from undoing a change that is made meanwhile. */
    private Mutations.Mutation<ReencryptSecretsRequest, ReencryptSecretsResponse> reencryption(
            ReencryptSecretsRequest request, ClusterState state) {
        Keyring keys = keyFile.require();
        ReencryptSecretsResponse.Builder response =
                ReencryptSecretsResponse.newBuilder().setEncryptionKeyId(keys.primaryId());
        response.setUnreadable((int) state.jobs().stream()
                .filter(entry -> seals.missingKey(entry.job()).isPresent())
                .count());
        PutResources.Builder put = PutResources.newBuilder();
        List<Secret> retired = JobKeys.toRetire(state, keys);
        retired.forEach(key -> put.addResources(ResourceKinds.SECRET.wrap(key)));
        long bytes = 0;
        for (Secret secret : ResourceKinds.SECRET.in(state).values()) {
            if (secret.getEncryptionKeyId().equals(keys.primaryId())) {
                continue;
            }
            if (bytes >= REENCRYPTED_BYTES_MAX || put.getResourcesCount() == ApiLimits.RESOURCES_PER_REQUEST_MAX) {
                response.setRemaining(response.getRemaining() + 1);
                continue;
            }
            Optional<SecretValues> values = keys.decrypt(secret);
            if (values.isEmpty()) {
                // Nobody can set or delete a retired key, and the jobs that need one are counted.
                response.setUnreadable(response.getUnreadable() + (SecretKind.isOfCluster(secret) ? 0 : 1));
                continue;
            }
            bytes += secret.getSerializedSize();
            response.setReencrypted(response.getReencrypted() + (SecretKind.isOfCluster(secret) ? 0 : 1));
            put.addResources(ResourceKinds.SECRET
                    .wrap(keys.encrypt(secret, values.get()))
                    .setExpectedRevision(secret.getRevision()));
        }
        return new Mutations.Mutation<>(
                SecretsGrpc.getReencryptSecretsMethod(),
                request,
                Authorizer.tenant(request.getHeader().getTenant()),
                Envelope.newBuilder().setPutResources(put),
                done -> response.build());
    }
}

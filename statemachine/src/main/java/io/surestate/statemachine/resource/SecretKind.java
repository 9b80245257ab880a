package io.surestate.statemachine.resource;

import io.surestate.api.limits.SecretLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Secret;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.Reserves;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** The secrets of tenants. The leader encrypts their values before it proposes them, so apply needs no key. */
public final class SecretKind extends ResourceKind<Secret> {
    /** No name of a tenant or secret contains it. */
    private static final char SEPARATOR = '_';

    /** The servers keep their own secrets under this name, which no tenant can have. */
    public static final String CLUSTER = "(cluster)";

    SecretKind() {
        super(ConfigResource.KindCase.SECRET, Secret.class, Secret.parser(), Secret::getId, SecretLimits.SECRETS_MAX);
    }

    /** The key of a secret. Without an owner, the tenant shares it. */
    public static String id(String tenant, String name, String owner) {
        return tenant + SEPARATOR + name + (owner.isEmpty() ? "" : SEPARATOR + owner);
    }

    public static boolean isOfCluster(Secret secret) {
        return secret.getTenant().equals(CLUSTER);
    }

    /** The secret that this job gets under a name: that of its owner, or else the shared one. */
    public Optional<Secret> find(ClusterState state, Job job, String name) {
        return Optional.ofNullable(in(state).get(id(job.getTenant(), name, job.getPrincipal())))
                .or(() -> Optional.ofNullable(in(state).get(id(job.getTenant(), name, ""))));
    }

    /** By id. */
    public SortedMap<String, Secret> ofTenant(ClusterState state, String tenant) {
        return in(state).subMap(tenant + SEPARATOR, tenant + (char) (SEPARATOR + 1));
    }

    @Override
    public Secret admit(Secret secret) {
        throw new InvalidResourceException("cannot be applied (expected: ssctl secret set)");
    }

    @Override
    public boolean isDeclarative() {
        return false;
    }

    @Override
    public Optional<Secret> visible(ClusterState state, Secret object, String tenant) {
        return !isOfCluster(object) && (tenant.isEmpty() || object.getTenant().equals(tenant))
                ? Optional.of(object.toBuilder().clearCiphertext().build())
                : Optional.empty();
    }

    @Override
    int objectsMax(ClusterMeta meta) {
        return Reserves.limit(meta, super.objectsMax(meta));
    }

    @Override
    protected Optional<Outcome> checkPut(ClusterState before, StateTransaction txn, List<Secret> changed) {
        int max = Reserves.limit(before.meta(), SecretLimits.SECRETS_PER_TENANT_MAX);
        return changed.stream()
                .filter(secret -> !in(before).containsKey(secret.getId()))
                .filter(secret -> ofTenant(txn.state(), secret.getTenant()).size() > max)
                .findFirst()
                .map(secret -> Outcomes.rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        "secret: one too many for tenant " + secret.getTenant() + " (expected: at most " + max
                                + "; delete some first)"));
    }
}

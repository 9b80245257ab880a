package io.surestate.server.subsystem.secret;

import io.surestate.api.v1.Secret;
import io.surestate.api.v1.SecretValue;
import io.surestate.api.v1.SecretValues;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.resource.SecretKind;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Finds the key of a sealed job. A rotation rewrites no job, since history may hold millions. It <i>retires</i> the old {@link JobKey}
 * instead, which stores that key as a secret of the cluster under the new line of the key file. Thread-safe, and does not block.
 */
final class JobKeys {
    private final KeyFile keyFile;
    private final Supplier<ClusterState> state;
    private final Map<String, JobKey> retired = new ConcurrentHashMap<>();

    JobKeys(KeyFile keyFile, Supplier<ClusterState> state) {
        this.keyFile = keyFile;
        this.state = state;
    }

    Optional<JobKey> find(String id) {
        return keyFile.keys()
                .flatMap(keys -> Optional.ofNullable(keys.jobKeys().get(id))
                        .or(() -> Optional.ofNullable(retired.get(id)))
                        .or(() -> load(keys, id)));
    }

    private Optional<JobKey> load(Keyring keys, String id) {
        Optional<JobKey> key = stored(state.get(), id)
                .flatMap(keys::decrypt)
                .map(values -> new JobKey(id, values.getValues(0).getValue().toByteArray()));
        key.ifPresent(found -> retired.put(id, found));
        return key;
    }

    /** Returns the id of the line that the key file must have for this key. */
    String neededLine(String id) {
        return stored(state.get(), id).map(Secret::getEncryptionKeyId).orElse(id);
    }

    private static Optional<Secret> stored(ClusterState state, String id) {
        return Optional.ofNullable(ResourceKinds.SECRET.in(state).get(SecretKind.id(SecretKind.CLUSTER, id, "")));
    }

    /** Returns the secrets to store, so that jobs need no line of the key file but the first. */
    static List<Secret> toRetire(ClusterState state, Keyring keys) {
        return keys.jobKeys().values().stream()
                .skip(1)
                .filter(key -> state.meta().getFeatureLevel() >= FeatureLevels.SEALED_JOBS
                        && stored(state, key.id())
                                .filter(secret -> keys.ids().contains(secret.getEncryptionKeyId()))
                                .isEmpty())
                .map(key -> keys.encrypt(
                        Secret.newBuilder()
                                .setId(SecretKind.id(SecretKind.CLUSTER, key.id(), ""))
                                .setTenant(SecretKind.CLUSTER)
                                .setName(key.id())
                                .build(),
                        SecretValues.newBuilder()
                                .addValues(SecretValue.newBuilder().setValue(key.material()))
                                .build()))
                .toList();
    }
}

package io.surestate.server.subsystem.secret;

import io.surestate.api.Names;
import io.surestate.api.SecretRefs;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Secret;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One need of a group for a secret.
 *
 * @param key empty = all of its keys
 */
public record SecretUse(String name, Optional<String> key, boolean optional) {
    static List<SecretUse> of(TaskGroup group) {
        return Stream.concat(
                        SecretRefs.of(group).stream()
                                .map(ref -> new SecretUse(
                                        ref.getName(), Optional.of(SecretRefs.key(ref)), ref.getOptional())),
                        group.getImagePullSecretsList().stream()
                                .map(name -> new SecretUse(name, Optional.empty(), false)))
                .toList();
    }

    /** The first secret or key that a group needs and its job does not have. */
    public static Optional<String> missing(ClusterState state, Job job, TaskGroup group) {
        return of(group).stream()
                .filter(use -> !use.optional)
                .flatMap(use -> use.missing(state, job).stream())
                .findFirst();
    }

    private Optional<String> missing(ClusterState state, Job job) {
        Optional<Secret> secret = ResourceKinds.SECRET.find(state, job, name);
        if (secret.isEmpty()) {
            return Optional.of(notFound(job.getTenant(), name));
        }
        List<String> keys = secret.get().getKeysList();
        return key.filter(wanted -> !keys.contains(wanted))
                .map(wanted -> Names.message(
                        "secret " + name + ": key", wanted, "one of " + Names.shown(String.join(", ", keys))));
    }

    static String notFound(String tenant, String name) {
        return Names.message("secret", name, "a secret of tenant " + tenant + "; see ssctl secret list");
    }
}

package io.surestate.server.subsystem.secret;

import io.surestate.api.limits.SecretLimits;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Secret;
import io.surestate.api.v1.SecretValues;
import io.surestate.api.v1.TaskGroup;
import io.surestate.manifest.Quantity;
import io.surestate.server.subsystem.node.session.StartData;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.Verdicts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Decides which values an agent gets with a task that is about to start. Nothing else gives those of secrets out. Does not block. */
final class SecretDelivery implements StartData {
    private final KeyFile keyFile;
    private final JobSeals seals;

    SecretDelivery(KeyFile keyFile, JobSeals seals) {
        this.keyFile = keyFile;
        this.seals = seals;
    }

    @Override
    public Optional<TaskGroup> open(TaskGroup stored) {
        return seals.open(stored);
    }

    /** Why this node must not have this job's secrets; the task fails with that reason. */
    static Optional<String> withheld(ClusterState state, Job job, String node) {
        return Verdicts.permits(
                        state.node(node).orElseThrow(),
                        job.getSpec(),
                        state.meta().getTimeMillis())
                ? Optional.empty()
                : Optional.of("node " + node
                        + ": no valid attestation verdict (expected: one, for the secrets of a trusted job)");
    }

    @Override
    public DesiredTask of(ClusterState state, Job job, TaskGroup group, String node) {
        List<SecretUse> uses = SecretUse.of(group);
        if (uses.isEmpty()) {
            return DesiredTask.getDefaultInstance();
        }
        return withheld(state, job, node)
                .or(() -> SecretUse.missing(state, job, group))
                .map(SecretDelivery::failure)
                .orElseGet(() -> values(state, job, uses));
    }

    private DesiredTask values(ClusterState state, Job job, List<SecretUse> uses) {
        Map<String, List<SecretUse>> byName =
                uses.stream().collect(Collectors.groupingBy(SecretUse::name, TreeMap::new, Collectors.toList()));
        DesiredTask.Builder task = DesiredTask.newBuilder();
        long bytes = 0;
        for (Map.Entry<String, List<SecretUse>> named : byName.entrySet()) {
            Optional<Secret> secret = ResourceKinds.SECRET.find(state, job, named.getKey());
            if (secret.isEmpty()) {
                continue;
            }
            Optional<SecretValues> all = keyFile.keys().flatMap(keys -> keys.decrypt(secret.get()));
            if (all.isEmpty()) {
                return failure(unreadable(secret.get()));
            }
            SecretValues used = used(all.get(), named.getValue());
            bytes += used.getSerializedSize();
            if (bytes > SecretLimits.TASK_BYTES_MAX) {
                return failure("secrets: too large together (expected: at most "
                        + Quantity.formatBytes(SecretLimits.TASK_BYTES_MAX) + " for one task)");
            }
            task.addSecrets(used);
        }
        return task.build();
    }

    private static SecretValues used(SecretValues all, List<SecretUse> uses) {
        return all.toBuilder()
                .clearValues()
                .addAllValues(all.getValuesList().stream()
                        .filter(value -> uses.stream()
                                .anyMatch(use ->
                                        use.key().map(value.getKey()::equals).orElse(true)))
                        .toList())
                .build();
    }

    private String unreadable(Secret secret) {
        return "secret " + secret.getName() + ": the leader cannot decrypt it"
                + keyFile.problem()
                        .map(problem -> ": " + problem)
                        .orElse(" (expected: key " + secret.getEncryptionKeyId() + " in secretKeyFile of all servers)");
    }

    private static DesiredTask failure(String reason) {
        return DesiredTask.newBuilder()
                .setStartError(reason)
                .setStartErrorCode(EndCode.END_CODE_SECRET_FAILED)
                .build();
    }
}

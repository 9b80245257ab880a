package io.surestate.server.subsystem.secret;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.surestate.api.v1.Classification;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Sealed;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.learning.JobKind;
import io.surestate.server.api.PrivateParts;
import io.surestate.server.api.Problems;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Encrypts the {@link PrivateParts} of jobs and templates before they are proposed, and decrypts them for their owners, their nodes and
 * peer regions. Apply, the scheduler and the store see only the sealed form, and no client or agent does. Thread-safe, and does not block.
 */
public final class JobSeals {
    private static final String CONTEXT = "task group";

    private final KeyFile keyFile;
    private final JobKeys keys;
    private final boolean required;

    /** @param required says that the cluster has users who must not read each other's jobs, so none is stored without a key */
    JobSeals(KeyFile keyFile, JobKeys keys, boolean required) {
        this.required = required || keyFile.isConfigured();
        this.keyFile = keyFile;
        this.keys = keys;
    }

    /** Refuses a group that a request must not have: one that lacks its private parts, or has them only as a ciphertext. */
    public static void requireWhole(String field, TaskGroup group) {
        if (group.getWithheld() || group.hasSealed()) {
            throw Problems.invalid(
                    field + ": withheld (expected: its script, arguments and variables, which only the owner"
                            + " and admins can read)");
        }
    }

    public Job seal(ClusterState state, Job job) {
        return job.toBuilder()
                .setSpec(seal(state, job.getSpec(), job.getPrincipal()))
                .build();
    }

    /** Returns the spec as it is stored. Refuses it if there should be a key, but none has been read. */
    public JobSpec seal(ClusterState state, JobSpec spec, String owner) {
        if (!isOn(state)) {
            return spec;
        }
        // The reason for a job's type quotes its script, so it is sealed too.
        Classification reason = Classification.newBuilder()
                .setReason(spec.getClassification().getReason())
                .build();
        JobSpec sealed =
                PrivateParts.withGroups(spec, group -> PrivateParts.areIn(group) ? seal(group, reason, owner) : group);
        return sealed.equals(spec) ? spec : PrivateParts.withReason(sealed, "");
    }

    private TaskGroup seal(TaskGroup group, Classification reason, String owner) {
        JobSpec parts = JobSpec.newBuilder()
                .addGroups(PrivateParts.of(group))
                .setClassification(reason)
                .build();
        JobKey key = keyFile.keys().orElseThrow(this::noKey).primaryJobKey();
        return PrivateParts.without(group)
                .setSealed(Sealed.newBuilder()
                        .setEncryptionKeyId(key.id())
                        .setCiphertext(key.encrypt(CONTEXT, owner, parts.toByteArray()))
                        .setKind(JobKind.fingerprintOfCommand(group)))
                .build();
    }

    private Refused noKey() {
        return Refused.of(
                ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                "jobs cannot be encrypted: " + keyFile.problem().orElse("try again"));
    }

    /** Returns why this server would refuse jobs at a feature level. */
    public Optional<Refused> refusalAt(int level) {
        return required && level >= FeatureLevels.SEALED_JOBS && keyFile.keys().isEmpty()
                ? Optional.of(noKey())
                : Optional.empty();
    }

    /** Returns why the key file is unusable, or absent although the cluster needs one. */
    public Optional<String> keyProblem() {
        return keyFile.problem().filter(any -> required);
    }

    /** A server of the last release would drop the ciphertext. */
    private boolean isOn(ClusterState state) {
        return required && state.meta().getFeatureLevel() >= FeatureLevels.SEALED_JOBS;
    }

    /** Returns the whole group, or nothing if this server lacks its key. */
    public Optional<TaskGroup> open(TaskGroup stored) {
        return stored.hasSealed()
                ? decrypt(stored).map(parts -> PrivateParts.joined(stored, parts.getGroups(0)))
                : Optional.of(stored);
    }

    /** Returns the whole spec, in which a group is withheld if this server lacks its key. */
    public JobSpec open(JobSpec stored) {
        if (stored.getGroupsList().stream().noneMatch(TaskGroup::hasSealed)) {
            return stored;
        }
        JobSpec.Builder spec = stored.toBuilder();
        String reason = "";
        for (int i = 0; i < stored.getGroupsCount(); i++) {
            TaskGroup group = stored.getGroups(i);
            if (group.hasSealed()) {
                Optional<JobSpec> parts = decrypt(group);
                spec.setGroups(
                        i,
                        parts.map(found -> PrivateParts.joined(group, found.getGroups(0)))
                                .orElseGet(() -> PrivateParts.withheld(group)));
                reason = parts.map(found -> found.getClassification().getReason())
                        .orElse("");
            }
        }
        return PrivateParts.withReason(spec.build(), reason);
    }

    private Optional<JobSpec> decrypt(TaskGroup stored) {
        return keys.find(stored.getSealed().getEncryptionKeyId())
                .flatMap(key -> key.decrypt(CONTEXT, stored.getSealed().getCiphertext()))
                .flatMap(plain -> Ciphers.parse(JobSpec.parser(), plain));
    }

    /** Returns the whole job, or refuses it if this server lacks its key. */
    public Job open(Job stored) {
        Job job = stored.toBuilder().setSpec(open(stored.getSpec())).build();
        if (job.getSpec().getGroupsList().stream().anyMatch(TaskGroup::getWithheld)) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    missingKey(stored).orElse("job: its script and variables are damaged"));
        }
        return job;
    }

    /** Returns why this server cannot decrypt the job. It decrypts nothing, so it is cheap. */
    public Optional<String> missingKey(Job stored) {
        for (TaskGroup group : stored.getSpec().getGroupsList()) {
            String id = group.getSealed().getEncryptionKeyId();
            if (group.hasSealed() && keys.find(id).isEmpty()) {
                return Optional.of("the leader cannot decrypt its script and variables (expected: key "
                        + keys.neededLine(id) + " in secretKeyFile of all servers)");
            }
        }
        return Optional.empty();
    }

    /** Returns the fingerprints of a request that has something to seal: under each key and without one, with the present one first. */
    public List<ByteString> fingerprints(ClusterState state, Message request) {
        ByteString plain = Mutations.fingerprint(request);
        Stream<ByteString> keyed = keyFile.keys().filter(any -> isOn(state)).stream()
                .flatMap(file -> file.jobKeys().values().stream())
                .map(key -> key.fingerprint(plain));
        return Stream.concat(keyed, Stream.of(plain)).toList();
    }
}

package io.surestate.server.subsystem.job;

import io.surestate.api.Names;
import io.surestate.api.SecretRefs;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.SecretLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.SecretRef;
import io.surestate.api.v1.TaskGroup;
import io.surestate.server.api.Problems;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.secret.SecretUse;
import io.surestate.statemachine.state.ClusterState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Validates a job's references to secrets. */
final class SecretAdmission {
    private static final String RESERVED_ENV = "SURESTATE_";
    private static final int FILE_NAME_BYTES_MAX = 255;

    private SecretAdmission() {}

    static void check(String field, TaskGroup group) {
        Problems.range(field, group.getSecretsCount(), 0, SecretLimits.REFERENCES_MAX);
        Set<String> variables = new HashSet<>();
        List<String> paths = new ArrayList<>();
        for (SecretRef reference : group.getSecretsList()) {
            Problems.require(Names.subdomainProblem(field + ".name", reference.getName()));
            Problems.require(SecretRefs.keyProblem(field + ".key", SecretRefs.key(reference)));
            String env = reference.getEnv();
            if (env.isEmpty() == reference.getPath().isEmpty()) {
                throw Problems.invalid(Names.message(field, reference.getName(), "either env or path"));
            }
            if (env.isEmpty()) {
                path(field + ".path", reference.getPath(), !group.getImage().isEmpty(), paths);
                paths.add(reference.getPath());
                continue;
            }
            Problems.require(Names.envNameProblem(field + ".env", env));
            if (env.startsWith(RESERVED_ENV) || !variables.add(env)) {
                throw Problems.invalid(Names.message(
                        field + ".env", env, "a name that is given once and does not begin with " + RESERVED_ENV));
            }
        }
    }

    private static void path(String field, String path, boolean hasImage, List<String> others) {
        Problems.noNul(field, path);
        Problems.length(field, path, ApiLimits.REASON_CHARS_MAX);
        if (path.startsWith("/") && !hasImage) {
            throw Problems.invalid(Names.message(field, path, "without an image, relative to $SURESTATE_SECRETS_DIR"));
        }
        for (String name : path.replaceFirst("^/", "").split("/", -1)) {
            if (name.matches("\\.{0,2}") || name.getBytes(StandardCharsets.UTF_8).length > FILE_NAME_BYTES_MAX) {
                throw Problems.invalid(Names.message(field, path, "the path of a file, without . and .."));
            }
        }
        if (others.stream().anyMatch(other -> (other + "/").startsWith(path + "/") || path.startsWith(other + "/"))) {
            throw Problems.invalid(Names.message(field, path, "apart from the paths of other secrets"));
        }
    }

    /** Refuses a job whose secrets do not exist. */
    static Optional<Refused> refusal(ClusterState state, Job job) {
        return job.getSpec().getGroupsList().stream()
                .flatMap(group -> SecretUse.missing(state, job, group).stream())
                .findFirst()
                .map(problem -> Refused.of(ErrorCode.ERROR_CODE_NOT_FOUND, problem));
    }
}

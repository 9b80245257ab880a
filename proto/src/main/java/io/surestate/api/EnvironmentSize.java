package io.surestate.api;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.EnvVar;
import java.util.List;
import java.util.Optional;

/** Checks the size of a group's environment, for servers and for the commands that export a shell's. Pure. */
public final class EnvironmentSize {
    private EnvironmentSize() {}

    public static Optional<String> problem(String field, List<EnvVar> env) {
        long characters = env.stream()
                .mapToLong(variable ->
                        variable.getName().length() + variable.getValue().length())
                .sum();
        return Ranges.problem(field + " entries", env.size(), 0, JobLimits.ENV_PER_GROUP_MAX)
                .or(() -> Ranges.problem(field + " characters", characters, 0, JobLimits.ENV_CHARS_MAX));
    }
}

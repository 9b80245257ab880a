package io.surestate.api;

import io.surestate.api.v1.SecretRef;
import io.surestate.api.v1.TaskGroup;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a job's references to secrets. */
public final class SecretRefs {
    public static final String DEFAULT_KEY = "value";

    private static final Pattern KEY = Pattern.compile("(?!\\.\\.?$)[A-Za-z0-9._-]{1,253}");

    private SecretRefs() {}

    public static String key(SecretRef reference) {
        return reference.getKey().isEmpty() ? DEFAULT_KEY : reference.getKey();
    }

    /** Those of a group and of its init containers. */
    public static List<SecretRef> of(TaskGroup group) {
        return Stream.concat(
                        group.getSecretsList().stream(),
                        group.getInitContainersList().stream().flatMap(init -> init.getSecretsList().stream()))
                .toList();
    }

    /** The message does not show the key, which may be a value that was given in its place. */
    public static Optional<String> keyProblem(String field, String key) {
        return KEY.matcher(key).matches()
                ? Optional.empty()
                : Optional.of(field + ": invalid (expected: 1-253 letters, digits, '.', '_' and '-')");
    }
}

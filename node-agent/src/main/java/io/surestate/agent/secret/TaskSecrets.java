package io.surestate.agent.secret;

import com.google.protobuf.ByteString;
import io.surestate.api.SecretRefs;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.SecretRef;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the values that came with a task. No message shows a value. Pure. */
public final class TaskSecrets {
    private TaskSecrets() {}

    /** By key; empty if the task did not get that secret. */
    public static Map<String, ByteString> values(DesiredTask task, String name) {
        Map<String, ByteString> values = new LinkedHashMap<>();
        task.getSecretsList().stream()
                .filter(secret -> secret.getName().equals(name))
                .flatMap(secret -> secret.getValuesList().stream())
                .forEach(value -> values.put(value.getKey(), value.getValue()));
        return values;
    }

    /**
     * The variables among these references. They take precedence over the job's {@code env}.
     *
     * @throws IOException if a value is missing, or is not text
     */
    public static Map<String, String> variables(DesiredTask task, List<SecretRef> references) throws IOException {
        Map<String, String> variables = new LinkedHashMap<>();
        for (SecretRef reference : references) {
            Optional<ByteString> value = reference.getEnv().isEmpty() ? Optional.empty() : value(task, reference);
            if (value.isPresent()) {
                String text = value.get().toStringUtf8();
                if (!value.get().isValidUtf8() || text.indexOf(0) >= 0) {
                    throw problem(reference, "is binary (expected: UTF-8 without NUL for a variable; use a file)");
                }
                variables.put(reference.getEnv(), text);
            }
        }
        return variables;
    }

    /** Empty = it is optional and missing. */
    static Optional<ByteString> value(DesiredTask task, SecretRef reference) throws IOException {
        ByteString value = values(task, reference.getName()).get(SecretRefs.key(reference));
        if (value == null && !reference.getOptional()) {
            throw problem(reference, "was not sent to this node ");
        }
        return Optional.ofNullable(value);
    }

    private static IOException problem(SecretRef reference, String problem) {
        return new IOException("secret " + reference.getName() + ": key " + SecretRefs.key(reference) + " " + problem);
    }
}

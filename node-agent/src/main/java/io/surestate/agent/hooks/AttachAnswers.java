package io.surestate.agent.hooks;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.agent.environment.PooledVariables;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.PooledAmount;
import io.surestate.api.v1.TaskGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Checks what an attach hook has answered, and hands it to the task. Pure. */
final class AttachAnswers {
    private static final int MEMBERS_MAX = 16;
    private static final int VALUE_CHARS_MAX = 4_096;
    private static final int NUMA_NODE_MAX = 1_023;
    private static final String PATH = "path";
    static final String VOLUME = "volume";

    private AttachAnswers() {}

    /** Why the answer cannot be used; empty = it can. */
    static Optional<String> problem(JsonNode answer) {
        return Ranges.problem("members of the answer", answer.size(), 0, MEMBERS_MAX)
                .or(() -> answer.properties().stream()
                        .flatMap(member -> problem(member.getKey(), member.getValue()).stream())
                        .findFirst());
    }

    private static Optional<String> problem(String name, JsonNode value) {
        String text = value.asText();
        if (!name.matches("[a-z]([A-Z]?[a-z0-9]){0,31}[A-Z]?")) {
            return Optional.of(
                    Names.message("member of the answer", name, "a short name in camel case, such as mountPoint"));
        }
        if (!value.isValueNode() || value.isNull() || text.length() > VALUE_CHARS_MAX || text.contains("\0")) {
            return Optional.of(Names.message(
                    name, value.toString(), "a number or a text of at most " + VALUE_CHARS_MAX + " characters"));
        }
        if (name.equals(PooledVariables.NUMA_NODE)
                && !(text.matches("[0-9]{1,4}") && Integer.parseInt(text) <= NUMA_NODE_MAX)) {
            return Optional.of(Names.message(name, text, "0-" + NUMA_NODE_MAX));
        }
        return name.equals(PATH) && !text.startsWith("/")
                ? Optional.of(Names.message(name, text, "an absolute path"))
                : Optional.empty();
    }

    /** A hook that knows nothing of shared volumes passes too, but has served each task alone and deleted nothing. */
    static Optional<String> unconfirmed(PooledAmount amount, JsonNode answer) {
        return amount.getVolume().isEmpty() || answer.path(VOLUME).asText().equals(amount.getVolume())
                ? Optional.empty()
                : Optional.of("the hook does not support shared volumes (expected: an answer with \"volume\": \""
                        + amount.getVolume() + "\")");
    }

    /** The task with the variables of its amounts. */
    static DesiredTask withVariables(DesiredTask task, Map<FabricPoolType, JsonNode> answers) {
        TaskGroup.Builder group = task.getGroup().toBuilder();
        for (PooledAmount amount : task.getAllocation().getPooledList()) {
            Map<String, String> members = new TreeMap<>();
            Objects.requireNonNull(answers.get(amount.getType()))
                    .properties()
                    .forEach(member ->
                            members.put(member.getKey(), member.getValue().asText()));
            members.put("pool", amount.getPool());
            members.put("bytes", Long.toString(amount.getBytes()));
            members.forEach((member, value) -> group.addEnvBuilder()
                    .setName(PooledVariables.name(amount.getType(), member))
                    .setValue(value));
        }
        return task.toBuilder().setGroup(group).build();
    }

    /** Where the amounts are mounted on the node. */
    static List<Path> paths(Map<FabricPoolType, JsonNode> answers) {
        return answers.values().stream()
                .filter(answer -> answer.has(PATH))
                .map(answer -> Path.of(answer.get(PATH).asText()))
                .toList();
    }
}

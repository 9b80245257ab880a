package io.surestate.server.subsystem.submithook;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.api.Names;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.TaskGroup;
import io.surestate.server.error.Refused;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads the answer of a submit hook. Throws {@link IllegalArgumentException} for one that breaks the protocol. Pure. */
final class HookAnswer {
    private static final int MESSAGE_CHARS_MAX = 1_000;
    private static final Set<String> KEYS = Set.of("allow", "message", "warning", "amend");

    private HookAnswer() {}

    static Review review(JsonNode answer, Job job) {
        if (!answer.path("allow").isBoolean()) {
            throw new IllegalArgumentException(
                    "allow: absent or no boolean (expected: only a JSON object on standard output, with allow true or false)");
        }
        answer.fieldNames()
                .forEachRemaining(key -> require(KEYS.contains(key), key, "allow, message, warning or amend"));
        if (!answer.path("allow").asBoolean()) {
            return Review.refused(
                    job,
                    Refused.of(
                            ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                            "refused by the site's submit hook: "
                                    + oneLine(answer.path("message").asText("no reason given"))));
        }
        JsonNode amend = answer.path("amend");
        require(amend.isMissingNode() || amend.isObject(), "amend", "an object");
        Job.Builder amended = job.toBuilder();
        amend.properties().forEach(change -> apply(change.getKey(), change.getValue(), amended));
        JsonNode warning = answer.path("warning");
        String said = warning.isMissingNode() || warning.isNull() ? "" : oneLine(text("warning", warning));
        return new Review(amended.build(), Optional.empty(), said.isEmpty() ? List.of() : List.of(said));
    }

    private static void apply(String key, JsonNode value, Job.Builder job) {
        JobSpec.Builder spec = job.getSpecBuilder();
        String field = "amend." + key;
        switch (key) {
            case "class" -> spec.setJobClass(text(field, value));
            case "qos" -> spec.setQos(text(field, value));
            case "timeLimitSeconds" -> spec.setTimeLimitMillis(1_000L * number(field, value));
            case "priority" -> spec.setPriority(number(field, value));
            case "tenant" -> job.setTenant(text(field, value));
            case "cpuMillicores" ->
                spec.getGroupsBuilderList()
                        .forEach(group -> group.getResourcesBuilder().setCpuMillicores(number(field, value)));
            case "memoryBytes" -> {
                require(value.isIntegralNumber() && value.canConvertToLong(), field, "a whole number");
                spec.getGroupsBuilderList().forEach(group -> setMemory(group, value.asLong()));
            }
            case "exclusive" -> {
                require(value.isBoolean(), field, "true or false");
                spec.getGroupsBuilderList().forEach(group -> setExclusive(group, value.asBoolean()));
            }
            case "addNodeSelector" -> {
                require(value.isArray(), field, "a list of conditions");
                value.forEach(condition ->
                        spec.getGroupsBuilderList().forEach(group -> group.addNodeSelector(text(field, condition))));
            }
            case "addLabels" -> {
                require(value.isObject(), field, "an object");
                List<Label> kept = spec.getLabelsList().stream()
                        .filter(label -> !value.has(label.getKey()))
                        .toList();
                spec.clearLabels().addAllLabels(kept);
                value.properties()
                        .forEach(label -> spec.addLabelsBuilder()
                                .setKey(label.getKey())
                                .setValue(text(field + "." + label.getKey(), label.getValue())));
            }
            default ->
                require(
                        false,
                        field,
                        "class, qos, tenant, timeLimitSeconds, priority, cpuMillicores, memoryBytes, exclusive, addNodeSelector or addLabels");
        }
    }

    /** Scripts size themselves by the variables in which sbatch has repeated the request, so those follow. */
    private static void setMemory(TaskGroup.Builder group, long bytes) {
        group.getResourcesBuilder().setMemoryBytes(bytes);
        List<EnvVar> others = group.getEnvList().stream()
                .filter(variable -> !variable.getName().startsWith("SLURM_MEM_PER_"))
                .toList();
        if (others.size() < group.getEnvCount()) {
            group.clearEnv()
                    .addAllEnv(others)
                    .addEnvBuilder()
                    .setName("SLURM_MEM_PER_NODE")
                    .setValue(Long.toString(bytes >> 20));
        }
    }

    /** A whole node includes its devices, as with sbatch --exclusive. */
    private static void setExclusive(TaskGroup.Builder group, boolean exclusive) {
        group.setExclusive(exclusive)
                .setAllDevices(exclusive && group.getResources().getDeviceLinkBitsPerSecond() == 0);
        if (exclusive) {
            group.getResourcesBuilder().clearNumaAligned();
        }
    }

    private static String text(String field, JsonNode value) {
        require(value.isTextual(), field, "a string");
        return value.asText();
    }

    private static int number(String field, JsonNode value) {
        require(value.isInt(), field, "a whole number");
        return value.asInt();
    }

    private static void require(boolean valid, String field, String expected) {
        if (!valid) {
            throw new IllegalArgumentException(Names.message("answer", field, expected));
        }
    }

    /** The message reaches a terminal, and may quote the job. */
    private static String oneLine(String message) {
        return message.replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}]+", " ")
                .strip()
                .codePoints()
                .limit(MESSAGE_CHARS_MAX)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}

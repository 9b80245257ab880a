package io.surestate.server.subsystem.submithook;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.api.Names;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Label;
import io.surestate.server.error.Refused;
import java.util.List;
import java.util.Set;

/** Reads the answer of a submit hook. Throws {@link IllegalArgumentException} for one that breaks the protocol. Pure. */
final class HookAnswer {
    private static final int MESSAGE_CHARS_MAX = 1_000;
    private static final Set<String> KEYS = Set.of("allow", "message", "amend");

    private HookAnswer() {}

    static Review review(JsonNode answer, Job job) {
        if (!answer.path("allow").isBoolean()) {
            throw new IllegalArgumentException(
                    "allow: absent or no boolean (expected: only a JSON object on standard output, with allow true or false)");
        }
        answer.fieldNames().forEachRemaining(key -> require(KEYS.contains(key), key, "allow, message or amend"));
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
        amend.properties().forEach(change -> apply(change.getKey(), change.getValue(), amended.getSpecBuilder()));
        return Review.allowed(amended.build());
    }

    private static void apply(String key, JsonNode value, JobSpec.Builder spec) {
        String field = "amend." + key;
        switch (key) {
            case "class" -> spec.setJobClass(text(field, value));
            case "qos" -> spec.setQos(text(field, value));
            case "timeLimitSeconds" -> spec.setTimeLimitMillis(1_000L * number(field, value));
            case "priority" -> spec.setPriority(number(field, value));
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
                        .forEach(label ->
                                spec.addLabelsBuilder().setKey(label.getKey()).setValue(text(field, label.getValue())));
            }
            default -> require(false, field, "class, qos, timeLimitSeconds, priority, addNodeSelector or addLabels");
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

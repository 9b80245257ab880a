package io.surestate.operator.crd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The part of a status that one controller owns. It is written by server-side apply, so that two controllers can share
 * a status, and only if it has changed. Not thread-safe.
 */
public final class StatusUpdate<R extends SurestateResource> {
    private static final int MESSAGE_CHARS_MAX = 2_000;

    private final R resource;
    private final Instant now;
    private final ObjectNode fields = JsonNodeFactory.instance.objectNode();
    private final Map<String, ObjectNode> conditions = new LinkedHashMap<>();

    /** Starts from the present values of the fields that {@code owned} names. */
    public StatusUpdate(R resource, Instant now, String... owned) {
        this.resource = resource;
        this.now = now;
        for (String field : owned) {
            if (!resource.status(field).isMissingNode()) {
                fields.set(field, resource.status(field));
            }
        }
    }

    /** The fields other than conditions, to be changed in place. */
    public ObjectNode fields() {
        return fields;
    }

    /** Sets a condition. Its transition time stays while its status does. */
    public void condition(String type, boolean holds, String reason, String message) {
        String status = holds ? "True" : "False";
        JsonNode before = stored(type);
        String since = before.path("status").asText().equals(status)
                ? before.path("lastTransitionTime").asText()
                : now.truncatedTo(ChronoUnit.SECONDS).toString();
        conditions.put(
                type,
                fields.objectNode()
                        .put("type", type)
                        .put("status", status)
                        .put("reason", reason)
                        .put("message", message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX)))
                        .put("observedGeneration", resource.getMetadata().getGeneration())
                        .put("lastTransitionTime", since));
    }

    /** Leaves a condition as it is stored. */
    public void keep(String type) {
        if (stored(type) instanceof ObjectNode condition) {
            conditions.put(type, condition);
        }
    }

    /** Ends a reconciliation, and asks for the next one after {@code delay}. */
    public UpdateControl<R> again(Duration delay) {
        return done().rescheduleAfter(delay);
    }

    /** Ends a reconciliation. */
    public UpdateControl<R> done() {
        boolean unchanged =
                fields.properties().stream().allMatch(field -> same(field.getValue(), resource.status(field.getKey())))
                        && conditions.entrySet().stream()
                                .allMatch(condition -> same(condition.getValue(), stored(condition.getKey())));
        if (unchanged) {
            return UpdateControl.noUpdate();
        }
        fields.putArray("conditions").addAll(conditions.values());
        resource.setStatus(fields);
        resource.setSpec(null);
        resource.getMetadata().setResourceVersion(null);
        return UpdateControl.patchStatus(resource);
    }

    private JsonNode stored(String type) {
        for (JsonNode condition : resource.status("conditions")) {
            if (condition.path("type").asText().equals(type)) {
                return condition;
            }
        }
        return MissingNode.getInstance();
    }

    /** A number that was read is an int where the one that was written is a long. */
    private static boolean same(JsonNode one, JsonNode other) {
        return one.equals(
                (left, right) ->
                        left.asText().equals(right.asText()) && left.getNodeType() == right.getNodeType() ? 0 : 1,
                other);
    }
}

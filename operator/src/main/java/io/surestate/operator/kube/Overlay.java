package io.surestate.operator.kube;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Merges a user's settings into the operator's, much as a strategic merge patch does. */
public final class Overlay {
    private Overlay() {}

    /**
     * Changes {@code base}. Objects are merged by key, and lists whose items all have a {@code name} by that name. Any
     * other value replaces the old one.
     */
    public static ObjectNode merge(ObjectNode base, JsonNode overlay) {
        overlay.properties().forEach(field -> {
            JsonNode old = base.path(field.getKey());
            JsonNode value = field.getValue();
            if (old instanceof ObjectNode object && value.isObject()) {
                merge(object, value);
            } else if (old instanceof ArrayNode list && named(list) && named(value)) {
                value.forEach(item -> mergeItem(list, item));
            } else {
                base.set(field.getKey(), value.deepCopy());
            }
        });
        return base;
    }

    private static void mergeItem(ArrayNode list, JsonNode item) {
        for (JsonNode old : list) {
            if (old.get("name").equals(item.get("name"))) {
                merge((ObjectNode) old, item);
                return;
            }
        }
        list.add(item.<JsonNode>deepCopy());
    }

    private static boolean named(JsonNode list) {
        return list.isArray() && list.valueStream().allMatch(item -> item.has("name"));
    }
}

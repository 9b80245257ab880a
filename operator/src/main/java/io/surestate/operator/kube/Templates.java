package io.surestate.operator.kube;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The YAML files and scripts of this package. A value {@code ${name}} is replaced as a whole, after parsing, so that a user's text
 * never becomes YAML. A field whose replacement is a missing node is left out. Thread-safe.
 */
public final class Templates {
    /** Sorts maps, so that the digest of a template is the same in every process. */
    private static final ObjectMapper YAML = YAMLMapper.builder()
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .build();

    private static final Map<String, JsonNode> PARSED = new ConcurrentHashMap<>();
    private static final Map<String, String> SCRIPTS = new ConcurrentHashMap<>();

    private Templates() {}

    /** The file {@code NAME.yaml} with these values. */
    public static ObjectNode fill(String name, Map<String, ?> values) {
        return (ObjectNode) filled(PARSED.computeIfAbsent(name, Templates::read), values);
    }

    /**
     * A configuration file as the value of a container's variable. Kubernetes expands {@code $(NAME)} there, which is
     * allowed only for {@code variable}.
     */
    public static String asVariable(JsonNode config, String variable) {
        String reference = "$(" + variable + ")";
        return config.toString().replace("$", "$$").replace("$" + reference, reference);
    }

    /** The file {@code NAME.sh} as a word of a container's command, in which Kubernetes must expand nothing. */
    public static String script(String name) {
        return SCRIPTS.computeIfAbsent(name, absent -> text(name + ".sh").replace("$", "$$"));
    }

    private static JsonNode filled(JsonNode node, Map<String, ?> values) {
        if (node.isObject()) {
            ObjectNode copy = YAML.createObjectNode();
            node.properties().forEach(field -> {
                JsonNode value = filled(field.getValue(), values);
                if (!value.isMissingNode()) {
                    copy.set(field.getKey(), value);
                }
            });
            return copy;
        }
        if (node.isArray()) {
            ArrayNode copy = YAML.createArrayNode();
            node.forEach(item -> copy.add(filled(item, values)));
            return copy;
        }
        String text = node.asText();
        if (!text.startsWith("${")) {
            return node;
        }
        Object value = Objects.requireNonNull(values.get(text.substring(2, text.length() - 1)), text);
        return value instanceof JsonNode json ? json.deepCopy() : YAML.valueToTree(value);
    }

    private static String text(String fileName) {
        try (InputStream file = Templates.class.getResourceAsStream(fileName)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static JsonNode read(String name) {
        try (InputStream file = Templates.class.getResourceAsStream(name + ".yaml")) {
            return YAML.readTree(file);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}

package io.surestate.dist.behavior;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/** An outcome is what one command line did on one cluster. */
record Outcome(Kind kind, int exitCode, String out, String err) {
    /** The kind of a case says what is compared beside its exit code. The script {@code record} has a function for each. */
    enum Kind {
        SUCCEEDS,
        FAILS,
        TEXT,
        JSON,
        VARIABLES
    }

    /** A case that is misspelt would do the same on all versions, and so compare nothing. */
    boolean isAsDeclared() {
        return switch (kind) {
            case SUCCEEDS -> exitCode == 0;
            case FAILS -> exitCode != 0 && exitCode != 127;
            case TEXT, JSON, VARIABLES -> exitCode == 0 && values().size() > 1 && !out.isBlank();
        };
    }

    /** Returns each value that a program could rely on, by its name and without ids and times. */
    Map<String, String> values() {
        Map<String, String> values = new LinkedHashMap<>();
        BiConsumer<String, String> add =
                (name, value) -> Normalizer.normalize(name, value).ifPresent(normal -> values.put(name, normal));
        values.put("exit code", Integer.toString(exitCode));
        switch (kind) {
            case SUCCEEDS, FAILS -> {}
            case TEXT -> add.accept("output", out.replace("\n", "\\n"));
            case JSON -> addJson(add);
            case VARIABLES ->
                out.lines()
                        .map(line -> line.strip().split("=", 2))
                        .filter(parts -> parts.length == 2)
                        .forEach(parts -> add.accept(parts[0], parts[1]));
        }
        return values;
    }

    /** An output that is no JSON has no values, so that all those of another version are missed. */
    private void addJson(BiConsumer<String, String> add) {
        try {
            flatten("", new ObjectMapper().readTree(out), add);
        } catch (JsonProcessingException malformed) {
            // The comparison reports it.
        }
    }

    private static void flatten(String path, JsonNode node, BiConsumer<String, String> add) {
        if (node.isObject()) {
            node.properties().forEach(field -> flatten(path + "." + field.getKey(), field.getValue(), add));
        } else if (node.isArray()) {
            add.accept(path + " length", Integer.toString(node.size()));
            for (int index = 0; index < node.size(); index++) {
                flatten(path + "[" + index + "]", node.get(index), add);
            }
        } else if (!node.isMissingNode()) {
            add.accept(path, node.toString());
        }
    }
}

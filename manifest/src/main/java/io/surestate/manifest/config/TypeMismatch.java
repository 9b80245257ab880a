package io.surestate.manifest.config;

import com.fasterxml.jackson.core.JsonParser;
import io.surestate.api.Names;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Describes a value of the wrong type without naming Java classes. Pure. */
final class TypeMismatch {
    private TypeMismatch() {}

    /** The parser is at the value. */
    static String message(String key, JsonParser parser, Class<?> type) throws IOException {
        return switch (parser.currentToken()) {
            case START_ARRAY, END_ARRAY -> key + ": a list (expected: " + expected(type) + ")";
            case START_OBJECT, END_OBJECT, FIELD_NAME -> key + ": keys and values (expected: " + expected(type) + ")";
            default -> Names.message(key, parser.getText(), expected(type));
        };
    }

    private static String expected(Class<?> type) {
        if (type.isEnum()) {
            return Arrays.stream(type.getEnumConstants())
                    .map(String::valueOf)
                    .collect(Collectors.joining(", ", "one of ", ""));
        }
        if (type.isRecord() || Map.class.isAssignableFrom(type)) {
            return "keys and values";
        }
        if (Collection.class.isAssignableFrom(type)) {
            return "a list such as [a, b]";
        }
        if (type == boolean.class || type == Boolean.class) {
            return "true or false";
        }
        return List.of(int.class, Integer.class, long.class, Long.class).contains(type)
                ? "a whole number"
                : "a single value";
    }
}

package io.surestate.manifest.config;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.surestate.manifest.NearestKey;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Checks every key of a document against the components of the record that it is read into, before anything is bound: a misspelt key is
 * then reported as such, not as the missing value that it leaves behind.
 */
final class KnownKeys {
    private final String source;
    private final JsonParser parser;

    KnownKeys(String source, JsonParser parser) {
        this.source = source;
        this.parser = parser;
    }

    /** Expects the parser at the value's first token. */
    void check(Type type) throws IOException {
        if (parser.currentToken() == JsonToken.START_OBJECT && type instanceof Class<?> record && record.isRecord()) {
            checkRecord(record);
        } else if (parser.currentToken() == JsonToken.START_ARRAY
                && ConfigKeys.elementType(type) instanceof Class<?> element) {
            String key = parser.currentName();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                if (parser.currentToken() == JsonToken.VALUE_NULL
                        || (element.isRecord() && parser.getText().isBlank())) {
                    throw problem(key + ": empty list item (expected: a value)");
                }
                check(element);
            }
        } else {
            parser.skipChildren();
        }
    }

    private void checkRecord(Class<?> record) throws IOException {
        Map<String, RecordComponent> known = new LinkedHashMap<>();
        for (RecordComponent component : record.getRecordComponents()) {
            known.put(component.getName(), component);
        }
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String key = parser.currentName();
            RecordComponent component = known.get(key);
            if (component == null) {
                throw problem(key + ": unknown key (" + hint(key, known.keySet()) + ")");
            }
            parser.nextToken();
            if (component.isAnnotationPresent(NotEmpty.class) && parser.currentToken() != JsonToken.START_OBJECT) {
                throw problem(key + ": no keys (expected: indented lines of key: value, or " + key
                        + ": {} for its defaults)");
            }
            check(component.getGenericType());
        }
    }

    private ConfigException problem(String message) {
        return new ConfigException(source + ":" + parser.currentTokenLocation().getLineNr() + ": " + message);
    }

    private static String hint(String key, Collection<String> known) {
        return NearestKey.of(key, known)
                .map(nearest -> "did you mean " + nearest + "?")
                .orElse("known keys: " + String.join(", ", known));
    }
}

package io.surestate.manifest.config;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Names every key that a configuration file may have, for references. Pure. */
public final class ConfigKeys {
    private ConfigKeys() {}

    /** Maps the path of each key, such as {@code servers[].peer}, to its type or its words. */
    public static Map<String, String> of(Class<? extends Record> type) {
        Map<String, String> keys = new LinkedHashMap<>();
        collect("", type, keys);
        return keys;
    }

    private static void collect(String path, Class<?> record, Map<String, String> keys) {
        for (RecordComponent component : record.getRecordComponents()) {
            String here = path + component.getName();
            Type type = component.getGenericType();
            if (elementType(type) instanceof Class<?> element && element.isRecord()) {
                collect(here + "[].", element, keys);
            } else if (type instanceof Class<?> nested && nested.isRecord()) {
                collect(here + ".", nested, keys);
            } else {
                keys.put(here, String.join(", ", values(type)));
            }
        }
    }

    /** Returns a list's element type; {@code Object} for other types. */
    static Type elementType(Type type) {
        return type instanceof ParameterizedType generic
                        && generic.getRawType() instanceof Class<?> raw
                        && Collection.class.isAssignableFrom(raw)
                ? generic.getActualTypeArguments()[0]
                : Object.class;
    }

    private static List<String> values(Type type) {
        return type instanceof Class<?> plain && plain.isEnum()
                ? Arrays.stream(plain.getEnumConstants()).map(String::valueOf).toList()
                : List.of(name(type));
    }

    private static String name(Type type) {
        if (type instanceof ParameterizedType generic) {
            String elements = Arrays.stream(generic.getActualTypeArguments())
                    .map(ConfigKeys::name)
                    .collect(Collectors.joining(" to "));
            return (elementType(type) == Object.class ? "map of " : "list of ") + elements;
        }
        String name = ((Class<?>) type).getSimpleName().toLowerCase(Locale.ROOT);
        return switch (name) {
            case "int", "long" -> "integer";
            case "path" -> "string";
            default -> ((Class<?>) type).isEnum() ? "string" : name;
        };
    }
}

package io.surestate.testkit.docs;

import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import io.surestate.api.v1.Unit;
import io.surestate.manifest.dialect.AcceptedKey;
import io.surestate.manifest.dialect.EnumNames;
import io.surestate.manifest.dialect.MessageSchema;
import io.surestate.manifest.dialect.ProtoComments;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Writes the keys of a manifest as a schema for Kubernetes, in YAML. The schema must admit whatever the manifest's reader takes, except
 * numbers and booleans in place of text, since Kubernetes would turn {@code 3.10} into {@code 3.1}. It cannot
 * name two types for a value, so such a value has none, and bounds that nothing meets exclude the other types. Not thread-safe.
 */
final class StructuralSchema {
    private static final String ANY = "x-kubernetes-preserve-unknown-fields: true";
    private static final String NO_NUMBER = "anyOf: [{minimum: 1, maximum: 0}]";
    private static final String SCALAR = "maxItems: 0, maxProperties: 0";
    private static final String NUMERAL = "[-+]?[0-9.][-+0-9.eE]*";

    private final ProtoComments comments = new ProtoComments();

    /** The name of an object is in the resource's metadata. */
    String spec(Descriptor type) {
        return properties(
                AcceptedKey.of(type).stream()
                        .filter(key -> !key.name().equals("name"))
                        .toList(),
                true);
    }

    private String properties(List<AcceptedKey> keys, boolean described) {
        return keys.stream().map(key -> property(key, described)).collect(Collectors.joining());
    }

    private String property(AcceptedKey key, boolean described) {
        boolean main =
                key.entry().filter(entry -> entry.key().equals(key.name())).isPresent();
        List<String> items = new ArrayList<>();
        if (described && !description(key, main).isEmpty()) {
            items.add("description: " + TextNode.valueOf(description(key, main)));
        }
        if (key.ignored() || key.nested().isEmpty()) {
            items.add(key.ignored() ? ANY : leaf(key));
            return name(key) + ": {" + String.join(", ", items) + "}\n";
        }
        String object = (key.alsoText() ? ANY : "type: object") + "\n";
        if (!key.nested().get().isEmpty()) {
            object += "properties:\n"
                    + properties(key.nested().get(), described && main).indent(2);
        }
        items.add(key.entry().orElseThrow().field().isRepeated() ? "type: array\nitems:\n" + object.indent(2) : object);
        return name(key) + ":\n" + String.join("\n", items).indent(2);
    }

    /** YAML reads some words as booleans. */
    private static String name(AcceptedKey key) {
        return key.name().matches("y|n|yes|no|on|off|true|false|null") ? '"' + key.name() + '"' : key.name();
    }

    private String description(AcceptedKey key, boolean main) {
        if (key.ignored()) {
            return "Surestate writes this key, and ignores it here.";
        }
        MessageSchema.Entry entry = key.entry().orElseThrow();
        if (!main) {
            return "This is another spelling of " + entry.key() + ".";
        }
        String values = entry.field().getJavaType() == JavaType.ENUM
                ? " Values: " + String.join(", ", EnumNames.known(entry.field().getEnumType())) + "."
                : "";
        return (comments.describe(entry.field()) + values).strip();
    }

    private static String leaf(AcceptedKey key) {
        MessageSchema.Entry entry = key.entry().orElseThrow();
        if (entry.isMap()) {
            return "type: object, additionalProperties: {" + scalar(entry.mapValue(), false) + "}";
        }
        String one = entry.options().getUnit() == Unit.UNIT_UNSPECIFIED
                ? scalar(entry.field(), key.alsoText())
                : amount(entry.options().getUnit());
        if (!entry.field().isRepeated()) {
            return one;
        }
        return (key.alsoText() ? ANY + ", maxProperties: 0, " + NO_NUMBER : "type: array") + ", items: {" + one + "}";
    }

    private static String amount(Unit unit) {
        return AcceptedKey.takesNumbers(unit) ? ANY + ", " + SCALAR : "type: string";
    }

    private static String scalar(FieldDescriptor field, boolean limit) {
        return switch (field.getJavaType()) {
            case STRING -> "type: string";
            case INT, LONG ->
                "x-kubernetes-int-or-string: true, " + words(NUMERAL + (limit ? "|infinite|unlimited" : ""));
            case DOUBLE -> ANY + ", " + SCALAR + ", " + words(NUMERAL);
            case BOOLEAN -> ANY + ", " + SCALAR + ", " + NO_NUMBER + ", " + words("true|false|yes|no|on|off");
            case ENUM -> "type: string, " + words(String.join("|", EnumNames.known(field.getEnumType())));
            case FLOAT, BYTE_STRING, MESSAGE ->
                throw new IllegalStateException(field.getFullName() + ": has no written form");
        };
    }

    private static String words(String alternatives) {
        return "pattern: '(?i)^(" + alternatives + ")$'";
    }
}

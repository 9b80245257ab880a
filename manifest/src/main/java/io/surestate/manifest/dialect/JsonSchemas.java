package io.surestate.manifest.dialect;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.surestate.api.v1.JobField;
import io.surestate.api.v1.JobManifest;
import io.surestate.api.v1.ManifestField;
import io.surestate.api.v1.NetworkMode;
import io.surestate.api.v1.NetworkPolicy;
import io.surestate.api.v1.Options;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Derives OpenAPI 3.0 schemas of the dialect from descriptors, and collects those that are referenced. Not thread-safe. */
public final class JsonSchemas {
    /** Other sentences, such as "Required with ...", state a condition. */
    private static final Pattern REQUIRED = Pattern.compile("(^|\\. )Required\\.");

    private final ObjectNode components = JsonNodeFactory.instance.objectNode();
    private final ProtoComments comments = new ProtoComments();
    private final Set<Descriptor> sent = new HashSet<>();

    /** Callers send the messages in {@code bodies} and those in them, and may write some values there in a second way. */
    public JsonSchemas(Collection<Descriptor> bodies) {
        bodies.forEach(this::addSent);
    }

    private void addSent(Descriptor type) {
        if (sent.add(type)) {
            MessageSchema.of(type).entries().values().stream()
                    .filter(entry -> entry.isMessage() && !entry.options().getOutputOnly())
                    .forEach(entry -> addSent(entry.field().getMessageType()));
        }
    }

    /** The content of {@code components.schemas}. */
    public ObjectNode components() {
        return components;
    }

    /** A reference to the schema of a message, without the keys in {@code omitted}. */
    public ObjectNode of(Descriptor type, String name, Set<String> omitted) {
        if (!components.has(name)) {
            ObjectNode schema =
                    describe(components.putObject(name), comments.of(type)).put("type", "object");
            boolean isShortForm = type.equals(JobManifest.getDescriptor());
            boolean isSent = isShortForm || sent.contains(type);
            ObjectNode properties = schema.putObject("properties");
            MessageSchema.of(type).entries().forEach((key, entry) -> {
                if (!omitted.contains(key)) {
                    for (String spelling : isSent ? entry.names() : List.of(key)) {
                        properties.set(spelling, property(entry.field(), isSent));
                    }
                    if (isRequired(entry, isSent) && !(isShortForm && key.equals("groups"))) {
                        schema.withArrayProperty("required").add(key);
                    }
                }
            });
            if (isShortForm) {
                properties.set(
                        "network",
                        describe(
                                either(of(NetworkMode.getDescriptor()), of(NetworkPolicy.getDescriptor())),
                                "A word is the network mode of the group, and keys are the network policy of the job."));
            }
        }
        return reference(name);
    }

    public ObjectNode of(Descriptor type) {
        return of(type, type.getName(), Set.of());
    }

    /** The schema of a parameter. */
    public ObjectNode of(FieldDescriptor field) {
        return value(field, false);
    }

    /** Requests and replies share their schemas, so a key is required only if both have it. Redaction removes the owner's keys. */
    private boolean isRequired(MessageSchema.Entry entry, boolean isSent) {
        FieldDescriptor field = entry.field();
        if (field.getOptions().getExtension(Options.jobField).getVisibleTo() == JobField.Audience.OWNER) {
            return false;
        }
        return isSent
                ? REQUIRED.matcher(comments.of(field)).find()
                : entry.options().getAlways() && !field.hasPresence();
    }

    private ObjectNode property(FieldDescriptor field, boolean isSent) {
        boolean readOnly = MessageSchema.options(field).getOutputOnly();
        String comment = comments.of(field);
        ObjectNode schema = value(field, isSent && !readOnly);
        if (schema.has("$ref") && (readOnly || !comment.isEmpty())) {
            // OpenAPI 3.0 ignores what stands beside a reference.
            schema = components.objectNode().set("allOf", components.arrayNode().add(schema));
        }
        describe(schema, comment);
        return readOnly ? schema.put("readOnly", true) : schema;
    }

    private ObjectNode value(FieldDescriptor field, boolean isSent) {
        if (ShortForm.isTemplate(field)) {
            return of(JobManifest.getDescriptor(), "JobTemplate", ShortForm.NOT_IN_TEMPLATE);
        }
        ManifestField options = MessageSchema.options(field);
        if (options.getAsMap()) {
            return typed("object")
                    .set(
                            "additionalProperties",
                            element(field.getMessageType().getFields().get(1)));
        }
        ObjectNode one = element(field);
        if (isSent && AcceptedKey.takesNumbers(options.getUnit())) {
            one = either(one, typed("number"));
        }
        ObjectNode schema = field.isRepeated() ? typed("array").set("items", one) : one;
        return options.getShell() ? either(typed("string"), schema) : schema;
    }

    private ObjectNode either(ObjectNode first, ObjectNode second) {
        return components
                .objectNode()
                .set("oneOf", components.arrayNode().add(first).add(second));
    }

    private static ObjectNode describe(ObjectNode schema, String comment) {
        return comment.isEmpty() ? schema : schema.put("description", comment);
    }

    private ObjectNode element(FieldDescriptor field) {
        return switch (MessageSchema.options(field).getUnit()) {
            case UNIT_INSTANT -> typed("string").put("format", "date-time");
            case UNIT_CPU, UNIT_SHARE -> typed("string").put("example", "500m");
            case UNIT_BYTES -> typed("string").put("example", "256Gi");
            case UNIT_WATTS -> typed("string").put("example", "300W");
            case UNIT_BIT_RATE -> typed("string").put("example", "400Gbps");
            case UNIT_DURATION -> typed("string").put("example", "30s");
            case UNIT_UNSPECIFIED, UNRECOGNIZED ->
                switch (field.getJavaType()) {
                    case MESSAGE -> of(field.getMessageType());
                    case ENUM -> of(field.getEnumType());
                    case INT -> typed("integer").put("format", "int32");
                    case LONG -> typed("integer").put("format", "int64");
                    case BOOLEAN -> typed("boolean");
                    case STRING -> typed("string");
                    case DOUBLE -> typed("number").put("format", "double");
                    case BYTE_STRING -> typed("string").put("format", "byte");
                    case FLOAT -> throw new IllegalStateException(field.getFullName() + ": has no written form");
                };
        };
    }

    private ObjectNode of(EnumDescriptor type) {
        EnumNames.known(type)
                .forEach(describe(components.putObject(type.getName()), comments.withValues(type))
                        .put("type", "string")
                        .putArray("enum")::add);
        return reference(type.getName());
    }

    private ObjectNode typed(String type) {
        return components.objectNode().put("type", type);
    }

    private ObjectNode reference(String name) {
        return components.objectNode().put("$ref", "#/components/schemas/" + name);
    }
}

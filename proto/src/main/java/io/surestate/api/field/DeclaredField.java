package io.surestate.api.field;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.surestate.api.v1.JobField;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.ManifestField;
import io.surestate.api.v1.Options;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Holds one field of a job's spec with its declaration. Immutable.
 *
 * @param path is its place in a job file, such as {@code groups.resources.power}
 * @param parts are the fields of a message, or none for a scalar or a map
 */
public record DeclaredField(String path, FieldDescriptor descriptor, JobField declaration, List<DeclaredField> parts) {
    private static final List<DeclaredField> OF_SPEC = fieldsOf(JobSpec.getDescriptor(), "");

    /** Returns the fields of {@link JobSpec} itself. */
    public static List<DeclaredField> ofSpec() {
        return OF_SPEC;
    }

    /** Returns the fields of a spec at every depth. */
    public static Stream<DeclaredField> all() {
        return OF_SPEC.stream().flatMap(DeclaredField::withParts);
    }

    /** Returns the field of the spec that a field of {@code JobPatch} replaces, which is the one of the same name. */
    public static Optional<DeclaredField> replacedBy(FieldDescriptor ofPatch) {
        return OF_SPEC.stream()
                .filter(field -> field.descriptor.getName().equals(ofPatch.getName()))
                .findFirst();
    }

    public static JobField declarationOf(FieldDescriptor field) {
        return field.getOptions().getExtension(Options.jobField);
    }

    /** Returns the declaration of a value, which is empty unless the value is newer than its field. */
    public static JobField declarationOf(EnumValueDescriptor value) {
        return value.getOptions().getExtension(Options.jobValue);
    }

    private static List<DeclaredField> fieldsOf(Descriptor type, String prefix) {
        return type.getFields().stream().map(field -> of(field, prefix)).toList();
    }

    private static DeclaredField of(FieldDescriptor field, String prefix) {
        ManifestField manifest = field.getOptions().getExtension(Options.manifest);
        String path = prefix + (manifest.getName().isEmpty() ? field.getJsonName() : manifest.getName());
        boolean hasParts = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !manifest.getAsMap();
        return new DeclaredField(
                path, field, declarationOf(field), hasParts ? fieldsOf(field.getMessageType(), path + ".") : List.of());
    }

    /** Returns this field and those below it at every depth. */
    public Stream<DeclaredField> withParts() {
        return Stream.concat(Stream.of(this), parts.stream().flatMap(DeclaredField::withParts));
    }

    /** Returns the values that an enum can have, or none for a field of another type. */
    public List<EnumValueDescriptor> enumValues() {
        return descriptor.getJavaType() == FieldDescriptor.JavaType.ENUM
                ? descriptor.getEnumType().getValues()
                : List.of();
    }

    /** Returns the entries of a list, or the only value, or nothing if the message does not set this field. */
    public List<?> valuesIn(Message message) {
        if (descriptor.isRepeated()) {
            return (List<?>) message.getField(descriptor);
        }
        return message.hasField(descriptor) ? List.of(message.getField(descriptor)) : List.of();
    }

    DeclaredField keeping(List<DeclaredField> someParts) {
        return new DeclaredField(path, descriptor, declaration, someParts);
    }
}

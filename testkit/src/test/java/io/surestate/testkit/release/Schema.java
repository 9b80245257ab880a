package io.surestate.testkit.release;

import com.google.common.base.CaseFormat;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The numbers of the fields and enum values in a set of protobuf files. Immutable. */
public final class Schema {
    static final Path RELEASED = Repository.file("testkit/src/test/resources/released/schema.binpb");

    /**
     * Is a field or an enum value.
     *
     * @param form has the label and the type of a field
     * @param type is the full name of a field's message or enum, and otherwise empty
     */
    private record Member(String name, String form, String type) {
        @Override
        public String toString() {
            return (form + " " + name).strip();
        }
    }

    /** Is a message or an enum. */
    private record Type(Map<Integer, Member> members, List<Integer> reserved) {}

    private final Map<String, Type> types = new TreeMap<>();

    Schema(FileDescriptorSet files) {
        files.getFileList().forEach(file -> add(file.getPackage(), file.getMessageTypeList(), file.getEnumTypeList()));
    }

    /** Reads the schema of the last release. */
    public static Schema released() throws IOException {
        return new Schema(FileDescriptorSet.parseFrom(Files.readAllBytes(RELEASED)));
    }

    /** Returns the descriptors that this build has generated. */
    static FileDescriptorSet currentFiles() throws IOException, ReflectiveOperationException {
        Path root = Repository.file("proto/src/main/protobuf");
        FileDescriptorSet.Builder files = FileDescriptorSet.newBuilder();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path source : paths.filter(Files::isRegularFile).sorted().toList()) {
                String file = source.getFileName().toString().replace(".proto", "");
                String name = "io/" + root.relativize(source).getParent() + "/"
                        + CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, file);
                // The class of a file has a suffix if one of its declarations has the file's name.
                String suffix = Schema.class.getResource("/" + name + "OuterClass.class") == null ? "" : "OuterClass";
                Object descriptor = Class.forName(name.replace('/', '.') + suffix)
                        .getMethod("getDescriptor")
                        .invoke(null);
                files.addFile(((FileDescriptor) Objects.requireNonNull(descriptor)).toProto());
            }
        }
        return files.build();
    }

    private void add(String scope, List<DescriptorProto> messages, List<EnumDescriptorProto> enums) {
        for (DescriptorProto message : messages) {
            Map<Integer, Member> fields = new TreeMap<>();
            message.getFieldList().forEach(field -> fields.put(field.getNumber(), member(message, field)));
            String name = scope + "." + message.getName();
            types.put(
                    name,
                    new Type(
                            fields,
                            message.getReservedRangeList().stream()
                                    .flatMap(range -> IntStream.range(range.getStart(), range.getEnd())
                                            .boxed())
                                    .toList()));
            add(name, message.getNestedTypeList(), message.getEnumTypeList());
        }
        for (EnumDescriptorProto type : enums) {
            Map<Integer, Member> values = new TreeMap<>();
            type.getValueList().forEach(value -> values.put(value.getNumber(), new Member(value.getName(), "", "")));
            types.put(
                    scope + "." + type.getName(),
                    new Type(
                            values,
                            type.getReservedRangeList().stream()
                                    .flatMap(range -> IntStream.rangeClosed(range.getStart(), range.getEnd())
                                            .boxed())
                                    .toList()));
        }
    }

    private static Member member(DescriptorProto message, FieldDescriptorProto field) {
        String type = field.getTypeName().replaceFirst("^[.]", "");
        String label = field.hasOneofIndex()
                ? "oneof " + message.getOneofDecl(field.getOneofIndex()).getName()
                : field.getLabel().name();
        return new Member(field.getName(), label + " " + (type.isEmpty() ? field.getType() : type), type);
    }

    /** Returns the full names of all types, fields and enum values. */
    public Set<String> names() {
        Set<String> names = new TreeSet<>(types.keySet());
        types.forEach((name, type) -> type.members().values().forEach(member -> names.add(name + "." + member.name())));
        return names;
    }

    /** Returns the types whose names match, and all that they contain. */
    Set<String> reachableFrom(String pattern) {
        Set<String> found = new TreeSet<>();
        types.keySet().stream().filter(name -> name.matches(pattern)).forEach(name -> reach(name, found));
        return found;
    }

    private void reach(String name, Set<String> found) {
        Type type = types.get(name);
        if (type != null && found.add(name)) {
            type.members().values().forEach(member -> reach(member.type(), found));
        }
    }

    /** Lists the changes of a later schema that would misread this one's messages, or lose a part of the stored ones. */
    List<String> breaks(Schema later, Set<String> stored) {
        List<String> problems = new ArrayList<>();
        types.forEach((name, before) -> {
            Type after = later.types.get(name);
            if (after == null) {
                if (stored.contains(name)) {
                    problems.add(name + " is stored, and is gone");
                }
                return;
            }
            before.members().forEach((number, member) -> {
                Member now = after.members().get(number);
                if (now != null && !now.equals(member)) {
                    problems.add(name + ": " + number + " was " + member + ", and is " + now);
                } else if (now == null && stored.contains(name)) {
                    problems.add(name + ": " + member.name() + " is stored, and is gone");
                } else if (now == null && !after.reserved().contains(number)) {
                    problems.add(name + ": " + member.name() + " is gone, and " + number + " is not reserved");
                }
            });
            before.reserved().stream()
                    .filter(number -> !after.reserved().contains(number))
                    .forEach(number -> problems.add(name + ": " + number + " is no longer reserved"));
        });
        return problems;
    }
}

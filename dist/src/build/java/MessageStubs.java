import static java.util.stream.Collectors.joining;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes the classes of {@code messages.pyi}. The stubs of protoc would not do: they describe modules that the wheel lacks, and accept
 * every attribute unless the user also installs stubs of protobuf itself.
 */
final class MessageStubs {
    private final StringBuilder text = new StringBuilder();
    private final List<MethodDescriptor> methods;

    private MessageStubs(List<FileDescriptor> files) {
        methods = files.stream()
                .flatMap(file -> file.getServices().stream())
                .flatMap(service -> service.getMethods().stream())
                .toList();
    }

    static String of(List<FileDescriptor> files) {
        MessageStubs stubs = new MessageStubs(files);
        files.forEach(file -> file.getEnumTypes().forEach(stubs::constants));
        files.forEach(file -> file.getMessageTypes().forEach(stubs::messageClass));
        return stubs.text.toString();
    }

    /** Returns a signature of the function {@code message} for each name that it takes. */
    static String overloads(List<FileDescriptor> files) {
        return files.stream()
                .flatMap(file -> file.getMessageTypes().stream())
                .map(MessageStubs::overload)
                .collect(joining());
    }

    private void constants(EnumDescriptor type) {
        type.getValues().forEach(value -> text.append(value.getName() + ": _t.Final[_b.int]\n"));
    }

    private void messageClass(Descriptor type) {
        List<String> fields =
                type.getFields().stream().map(FieldDescriptor::getName).toList();
        List<String> oneofs =
                type.getRealOneofs().stream().map(OneofDescriptor::getName).toList();
        Stream<String> present =
                type.getFields().stream().filter(FieldDescriptor::hasPresence).map(FieldDescriptor::getName);
        text.append(
                "\n_%sKeys: _t.TypeAlias = _Keyed[%s]\n".formatted(type.getName(), Python.literal(fields.stream())));
        text.append("class %s(%s):\n".formatted(type.getName(), base(type)));
        named(type).forEach(this::attribute);
        text.append("    def __init__(self, /%s) -> None: ...\n".formatted(keywords(type, "")));
        text.append("    def HasField(self, name: %s, /) -> _b.bool: ...\n"
                .formatted(Python.literal(Stream.concat(present, oneofs.stream()))));
        text.append("    def ClearField(self, name: %s, /) -> None: ...\n"
                .formatted(Python.literal(Stream.concat(fields.stream(), oneofs.stream()))));
        for (OneofDescriptor oneof : type.getRealOneofs()) {
            text.append(oneofs.size() > 1 ? "    @_t.overload\n" : "");
            text.append("    def WhichOneof(self, name: %s, /) -> %s | None: ...\n"
                    .formatted(
                            Python.literal(Stream.of(oneof.getName())),
                            Python.literal(oneof.getFields().stream().map(FieldDescriptor::getName))));
        }
    }

    /** The base of a request names its response, from which {@code Connection.call} takes its result. */
    private String base(Descriptor type) {
        String responses = methods.stream()
                .filter(method -> method.getInputType().equals(type))
                .map(method -> method.getOutputType().getName())
                .distinct()
                .collect(joining(","));
        return responses.isEmpty() ? "_Message" : "_Request[" + (responses.contains(",") ? "_t.Any" : responses) + "]";
    }

    /** Protobuf refuses an assignment to a list or to a message, so these are properties. */
    private void attribute(FieldDescriptor field) {
        boolean message = field.getJavaType() == JavaType.MESSAGE;
        if (field.isRepeated() || message) {
            String list = message ? "_Messages[%s]" : "_Scalars[%s]";
            String type = field.isRepeated() ? list.formatted(value(field)) : value(field);
            text.append("    @_b.property\n    def %s(self) -> %s: ...\n".formatted(field.getName(), type));
        } else {
            text.append("    %s: %s\n".formatted(field.getName(), value(field)));
        }
    }

    private static String overload(Descriptor type) {
        String names = Python.literal(Stream.of(type.getName(), type.getFullName()));
        return "@_t.overload\ndef message(_name: %s, /%s) -> _m.%s: ...\n"
                .formatted(names, keywords(type, "_m."), type.getName());
    }

    private static String keywords(Descriptor type, String module) {
        String all = named(type)
                .map(field -> ", %s: %s | None = ...".formatted(field.getName(), argument(field, module)))
                .collect(joining());
        return all.isEmpty() ? "" : ", *" + all;
    }

    private static Stream<FieldDescriptor> named(Descriptor type) {
        return type.getFields().stream().filter(field -> Python.isName(field.getName()));
    }

    private static String argument(FieldDescriptor field, String module) {
        String one = switch (field.getJavaType()) {
            case MESSAGE -> module + value(field) + " | " + module + "_" + value(field) + "Keys";
            case ENUM -> "_b.int | _b.str";
            default -> value(field);
        };
        return field.isRepeated() ? "_t.Iterable[" + one + "]" : one;
    }

    private static String value(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case INT, LONG, ENUM -> "_b.int";
            case FLOAT, DOUBLE -> "_b.float";
            case BOOLEAN -> "_b.bool";
            case STRING -> "_b.str";
            case BYTE_STRING -> "_b.bytes";
            case MESSAGE -> field.getMessageType().getName();
        };
    }
}

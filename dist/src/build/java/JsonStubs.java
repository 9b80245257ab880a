import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobManifest;
import io.surestate.api.v1.JobResource;
import io.surestate.api.v1.ReplicaEndpoint;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskResource;
import io.surestate.api.v1.Unit;
import io.surestate.api.v1.WatchEvent;
import io.surestate.manifest.dialect.AcceptedKey;
import io.surestate.manifest.dialect.EnumNames;
import io.surestate.manifest.dialect.MessageSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Writes the dictionaries of {@code _types.pyi}: the JSON of the HTTP API, and the keywords that describe a job or a service. */
final class JsonStubs {
    /** A job or task of a watch is passed to the same methods as one that was read, so it has the same type. */
    private static final Map<Descriptor, Descriptor> WIDER = Map.of(
            Job.getDescriptor(), JobResource.getDescriptor(), Task.getDescriptor(), TaskResource.getDescriptor());

    private final Map<String, String> definitions = new TreeMap<>();

    private JsonStubs() {}

    static String all() {
        JsonStubs stubs = new JsonStubs();
        Stream.of(
                        Job.getDescriptor(),
                        Service.getDescriptor(),
                        ReplicaEndpoint.getDescriptor(),
                        JobEvent.getDescriptor(),
                        WatchEvent.getDescriptor())
                .forEach(stubs::result);
        stubs.keywords("JobKeywords", JobManifest.getDescriptor());
        stubs.keywords("ServiceKeywords", Service.getDescriptor());
        return String.join("", stubs.definitions.values());
    }

    private String result(Descriptor given) {
        Descriptor type = WIDER.getOrDefault(given, given);
        if (definitions.putIfAbsent(type.getName(), "") == null) {
            List<String> items = new ArrayList<>();
            MessageSchema.of(type).entries().forEach((key, entry) -> items.add(item(key, result(entry))));
            define(type.getName(), items);
        }
        return type.getName();
    }

    private String result(MessageSchema.Entry entry) {
        if (entry.isMap()) {
            return "dict[str, " + written(entry.mapValue()) + "]";
        }
        String one = entry.options().getUnit() == Unit.UNIT_UNSPECIFIED ? written(entry.field()) : "str";
        return entry.field().isRepeated() ? "list[" + one + "]" : one;
    }

    private String written(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> result(field.getMessageType());
            case ENUM -> Python.literal(field.getEnumType().getValues().stream().map(EnumNames::shortName));
            case INT, LONG -> "int";
            case FLOAT, DOUBLE -> "float";
            case BOOLEAN -> "bool";
            case STRING, BYTE_STRING -> "str";
        };
    }

    private void keywords(String name, Descriptor type) {
        define(
                name,
                AcceptedKey.of(type).stream()
                        .map(key -> item(key.name(), argument(key)))
                        .toList());
    }

    private String argument(AcceptedKey key) {
        if (key.ignored()) {
            return "object";
        }
        MessageSchema.Entry entry = key.entry().orElseThrow();
        if (entry.isMap()) {
            return "_t.Mapping[str, object]";
        }
        Optional<String> nested = key.nested()
                .map(keys -> "_Keyed[" + Python.literal(keys.stream().map(AcceptedKey::name)) + "]");
        String one = nested.orElseGet(() -> scalar(entry));
        return (entry.field().isRepeated() ? "_t.Sequence[" + one + "]" : one) + (key.alsoText() ? " | str" : "");
    }

    private String scalar(MessageSchema.Entry entry) {
        if (entry.options().getUnit() != Unit.UNIT_UNSPECIFIED) {
            return "str | float";
        }
        return entry.field().getJavaType() == JavaType.ENUM ? "str" : written(entry.field());
    }

    private void define(String name, List<String> items) {
        definitions.put(
                name, "%1$s = _t.TypedDict(\"%1$s\", {\n%2$s}, total=False)\n".formatted(name, String.join("", items)));
    }

    private static String item(String key, String type) {
        return "    \"" + key + "\": " + type + ",\n";
    }
}

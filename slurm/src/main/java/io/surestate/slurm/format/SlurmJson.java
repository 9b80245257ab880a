package io.surestate.slurm.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ascii;
import io.surestate.command.output.Verbatim;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds one object in the output of {@code --json}, in the conventions of Slurm's data_parser. Not thread-safe. */
public final class SlurmJson {
    private static final ObjectMapper MAPPER = new ObjectMapper().disable(SerializationFeature.FLUSH_AFTER_WRITE_VALUE);

    /** Slurm has no space before a colon. In ASCII, no control character of a user reaches a terminal. */
    private static final ObjectWriter WRITER = MAPPER.writer(new DefaultPrettyPrinter(
                    Separators.createDefaultInstance().withObjectFieldValueSpacing(Separators.Spacing.AFTER)))
            .with(JsonWriteFeature.ESCAPE_NON_ASCII)
            .with(new DeleteEscape());

    private final ObjectNode root = MAPPER.createObjectNode();

    /** This is the release of Slurm whose forms the commands have. */
    public static final String RELEASE = "24.11.0";

    /** Prints the whole document, whose records are under {@code key}. It holds one record at a time. */
    public static void print(String command, String cluster, String key, Stream<SlurmJson> records, PrintStream out) {
        try (JsonGenerator json = WRITER.without(JsonGenerator.Feature.AUTO_CLOSE_TARGET)
                .without(JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT)
                .createGenerator(new OutputStreamWriter(out, StandardCharsets.UTF_8))) {
            json.writeStartObject();
            json.writeArrayFieldStart(key);
            for (Iterator<SlurmJson> each = records.iterator(); each.hasNext(); ) {
                json.writeTree(each.next().root);
            }
            json.writeEndArray();
            for (Map.Entry<String, JsonNode> field :
                    trailer(command, cluster).root.properties()) {
                json.writeFieldName(field.getKey());
                json.writeTree(field.getValue());
            }
            json.writeEndObject();
            json.flush();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        out.println();
    }

    /** Prints this object as the whole document. */
    public void print(String command, String cluster, PrintStream out) {
        try {
            Verbatim.print(
                    out, WRITER.writeValueAsString(root.deepCopy().setAll(trailer(command, cluster).root)) + "\n");
        } catch (JsonProcessingException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static SlurmJson trailer(String command, String cluster) {
        return new SlurmJson()
                .put("meta/command", List.of(command))
                .put("meta/slurm/cluster", cluster)
                .put("meta/slurm/version/major", "24")
                .put("meta/slurm/version/minor", "11")
                .put("meta/slurm/version/micro", "0")
                .put("meta/slurm/release", RELEASE)
                .put("meta/plugin/data_parser", "data_parser/v0.0.42")
                .put("errors", List.of())
                .put("warnings", List.of());
    }

    /**
     * Sets a text, number, boolean or list of these.
     *
     * @param path is a path such as {@code time/start}
     */
    public SlurmJson put(String path, Object value) {
        parent(path).putPOJO(key(path), value);
        return this;
    }

    public SlurmJson putNull(String path) {
        parent(path).putNull(key(path));
        return this;
    }

    public SlurmJson objects(String path, List<SlurmJson> values) {
        parent(path)
                .putArray(key(path))
                .addAll(values.stream().map(value -> value.root).toList());
        return this;
    }

    /** Sets a number that Slurm can also leave unset. */
    public SlurmJson number(String path, long value) {
        return number(path, true, value);
    }

    public SlurmJson number(String path, boolean set, long value) {
        return put(path + "/set", set).put(path + "/infinite", false).put(path + "/number", set ? value : 0);
    }

    /** Sets a limit in minutes, where 0 means unlimited. */
    public SlurmJson limit(String path, long millis) {
        return number(path, millis != 0, (millis + 59_999) / 60_000).put(path + "/infinite", millis == 0);
    }

    private ObjectNode parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0 ? root : parent(path.substring(0, slash)).withObjectProperty(key(path.substring(0, slash)));
    }

    private static String key(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** DEL is the one control character of ASCII that JSON need not escape. */
    private static final class DeleteEscape extends CharacterEscapes {
        private static final long serialVersionUID = 1L;

        private final int[] codes = standardAsciiEscapesForJSON();

        DeleteEscape() {
            codes[Ascii.DEL] = ESCAPE_STANDARD;
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return codes;
        }

        @Override
        public @Nullable SerializableString getEscapeSequence(int character) {
            return null;
        }
    }
}

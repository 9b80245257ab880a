package io.surestate.command.output;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.MinimalPrettyPrinter;
import com.google.protobuf.Message;
import io.surestate.api.Names;
import io.surestate.command.OutputClosedException;
import io.surestate.command.output.Resource.Body;
import io.surestate.manifest.dialect.Documents;
import io.surestate.manifest.dialect.ManifestWriter;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Prints results in the requested output format. Not thread-safe. */
public final class Printer {
    /** This writes one document a line, for programs that read line by line. */
    private static final Opener JSON_LINES = text -> Documents.json(text).setPrettyPrinter(new MinimalPrettyPrinter());

    private final PrintStream out;
    private final OutputFormat format;

    public Printer(PrintStream out, OutputFormat format) {
        this.out = out;
        this.format = format;
    }

    /**
     * Prints one resource.
     *
     * @param table is evaluated only for table output
     */
    public void one(Resource resource, Supplier<String> table) {
        switch (format) {
            case TABLE -> out.print(table.get());
            case NAME -> out.print(resource.name() + "\n");
            case JSON, YAML -> document((writer, json) -> resource.body().fields(writer, json));
        }
    }

    /**
     * Prints resources as an object that contains one list.
     *
     * @param key names the list
     */
    public void many(String key, List<Resource> resources, Supplier<String> table) {
        many(key, resources, (writer, json) -> {}, table);
    }

    /** Prints likewise, with further fields after the list. */
    public void many(String key, List<Resource> resources, Body further, Supplier<String> table) {
        switch (format) {
            case TABLE -> out.print(table.get());
            case NAME -> resources.forEach(resource -> out.println(resource.name()));
            case JSON, YAML ->
                document((writer, json) -> {
                    json.writeFieldName(key);
                    list(resources, writer, json);
                    further.fields(writer, json);
                });
        }
    }

    /** Prints as {@link #many} does, for messages that have no additional fields. */
    public <M extends Message> void messages(
            String key, List<M> messages, Function<M, String> name, Supplier<String> table) {
        many(
                key,
                messages.stream()
                        .map(message -> Resource.of(name.apply(message), message))
                        .toList(),
                table);
    }

    /**
     * Prints and flushes one item of a stream, as a line or a separate document.
     *
     * @throws OutputClosedException if the output is closed
     */
    public void next(Resource resource, Supplier<String> line) {
        switch (format) {
            case TABLE -> out.println(line.get());
            case NAME -> out.println(resource.name());
            case JSON -> out.println(text(resource.body(), new StringWriter(), JSON_LINES));
            case YAML -> out.print("---\n" + text(resource.body(), new StringWriter(), Documents::yaml) + "\n");
        }
        OutputClosedException.throwIfClosed(out);
    }

    private static void list(List<Resource> resources, ManifestWriter writer, JsonGenerator json) throws IOException {
        json.writeStartArray();
        for (Resource resource : resources) {
            json.writeStartObject();
            resource.body().fields(writer, json);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private void document(Body body) {
        out.print(
                text(body, new StringWriter(), format == OutputFormat.JSON ? Documents::json : Documents::yaml) + "\n");
    }

    /** Creates the generator for a document. */
    private interface Opener {
        JsonGenerator open(Writer text) throws IOException;
    }

    private static String text(Body body, StringWriter text, Opener opener) {
        try (JsonGenerator json = opener.open(text)) {
            json.writeStartObject();
            body.fields(new ManifestWriter(), json);
            json.writeEndObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return withEscapes(text.toString().stripTrailing());
    }

    /**
     * The generators leave some control characters in quoted strings. These get the format's own escapes, so that a parser reads the
     * same value. Only YAML has any above 16 bits, since the JSON is ASCII.
     */
    private static String withEscapes(String document) {
        StringBuilder escaped = new StringBuilder(document.length());
        document.codePoints().forEach(next -> {
            if (next != '\n' && Names.isControl(next)) {
                escaped.append((Character.isBmpCodePoint(next) ? "\\u%04x" : "\\U%08x").formatted(next));
            } else {
                escaped.appendCodePoint(next);
            }
        });
        return escaped.toString();
    }
}

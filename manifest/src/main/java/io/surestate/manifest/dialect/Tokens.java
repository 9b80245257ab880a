package io.surestate.manifest.dialect;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactoryBuilder;
import io.surestate.api.limits.FileLimits;
import io.surestate.manifest.SyntaxProblem;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.yaml.snakeyaml.LoaderOptions;

/**
 * Reads the tokens of YAML or JSON with their lines, and with YAML's aliases written out. Every reader of such files begins here, and
 * gets a {@link ManifestException} for a problem. Not thread-safe.
 */
public final class Tokens implements AutoCloseable {
    private static final StreamReadConstraints DEPTH = StreamReadConstraints.builder()
            .maxNestingDepth(FileLimits.MANIFEST_DEPTH_MAX)
            .build();

    private final String source;
    private final JsonParser parser;

    Tokens(String source, String text) {
        this.source = source;
        this.parser = parser(source, text);
    }

    /** Opens the parser underneath, for Jackson's data binding. */
    public static JsonParser parser(String source, String saved) {
        // In YAML a byte order mark at the start of a line begins a document. That is where cat leaves those of files.
        String text = saved.replace("\n\uFEFF---", "\n---").replace("\n\uFEFF", "\n---\n");
        // The caller has limited the size; the parser's default limit is too low for hardware files.
        LoaderOptions whole = new LoaderOptions();
        whole.setCodePointLimit(Math.max(1, text.length()));
        YAMLFactoryBuilder yaml = YAMLFactory.builder().loaderOptions(whole).streamReadConstraints(DEPTH);
        JsonFactory json = JsonFactory.builder().streamReadConstraints(DEPTH).build();
        try {
            return (isJson(json, text) ? json : YamlEvents.factory(source, text, yaml)).createParser(text);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Checks that only empty documents follow, as after a separator at the end. */
    public static void expectEnd(String source, JsonParser parser) throws IOException {
        while (parser.nextToken() != null) {
            if (!parser.getText().isEmpty()) {
                throw new ManifestException(source + ":"
                        + parser.currentTokenLocation().getLineNr() + ": more than one document (expected: one)");
            }
        }
    }

    void expectEnd() {
        call(() -> {
            expectEnd(source, parser);
            return parser;
        });
    }

    /** The YAML parser refuses some JSON, such as tabs and escaped slashes. */
    private static boolean isJson(JsonFactory json, String text) {
        try (JsonParser trial = json.createParser(text)) {
            JsonToken first = trial.nextToken();
            return first != null
                    && first.isStructStart()
                    && trial.skipChildren().nextToken() == null;
        } catch (IOException yaml) {
            return false;
        }
    }

    /** Advances one token; returns false at the end. */
    boolean advance() {
        return call(() -> parser.nextToken() != null);
    }

    JsonToken token() {
        return parser.currentToken();
    }

    /** The key, or the scalar as it was written. */
    String text() {
        String text = call(parser::getText);
        if (text.codePoints().anyMatch(letter -> Character.getType(letter) == Character.SURROGATE)) {
            throw at("half of a surrogate pair (expected: valid Unicode)");
        }
        return text;
    }

    /** Returns whether the value is null or is left out, which an empty text in quotes is not. */
    boolean isNull() {
        return token() == JsonToken.VALUE_NULL
                || (token() == JsonToken.VALUE_STRING
                        && parser.currentTokenLocation().getCharOffset()
                                == parser.currentLocation().getCharOffset());
    }

    /** Returns the line of the current token, from 1. */
    int line() {
        return parser.currentTokenLocation().getLineNr();
    }

    /** Skips the current value, including its children. */
    void skipValue() {
        call(parser::skipChildren);
    }

    /** A problem at the current token. */
    ManifestException at(String problem) {
        return new ManifestException(place() + ": " + problem);
    }

    /** The source, and the line of the current token if it is known. */
    String place() {
        JsonLocation where = parser.currentTokenLocation();
        return where == null || where.getLineNr() < 1 ? source : source + ":" + where.getLineNr();
    }

    private interface Call<T> {
        T run() throws IOException;
    }

    private <T> T call(Call<T> call) {
        try {
            return call.run();
        } catch (JsonProcessingException syntax) {
            throw new ManifestException(SyntaxProblem.of(syntax).in(source));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    @Override
    public void close() {
        try {
            parser.close();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}

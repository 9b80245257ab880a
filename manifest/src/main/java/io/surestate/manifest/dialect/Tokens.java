package io.surestate.manifest.dialect;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactoryBuilder;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.surestate.api.limits.FileLimits;
import io.surestate.manifest.SyntaxProblem;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.yaml.snakeyaml.LoaderOptions;

/** Reads a document's tokens with line numbers and with YAML's aliases written out. Not thread-safe. */
final class Tokens implements AutoCloseable {
    private static final StreamReadConstraints DEPTH = StreamReadConstraints.builder()
            .maxNestingDepth(FileLimits.MANIFEST_DEPTH_MAX)
            .build();

    private final String source;
    private final JsonParser parser;

    Tokens(String source, String text) {
        this.source = source;
        // The caller has limited the size; the parser's default limit is too low for hardware files.
        LoaderOptions whole = new LoaderOptions();
        whole.setCodePointLimit(Math.max(1, text.length()));
        YAMLFactoryBuilder yaml = YAMLFactory.builder().loaderOptions(whole).streamReadConstraints(DEPTH);
        // The expansion holds a whole document in memory, which a large hardware file without anchors is spared.
        YAMLFactory factory = text.contains("&") ? AliasExpansion.factory(source, yaml) : yaml.build();
        JsonFactory json = JsonFactory.builder().streamReadConstraints(DEPTH).build();
        try {
            parser = (isJson(json, text) ? json : factory).createParser(text);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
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
        JsonToken token = raw();
        if (token == null) {
            return false;
        }
        if (parser instanceof YAMLParser yaml && yaml.isCurrentAlias()) {
            throw at(AliasExpansion.unknown(text()));
        }
        return true;
    }

    private JsonToken raw() {
        try {
            return parser.nextToken();
        } catch (JsonProcessingException syntax) {
            throw syntax(syntax);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    JsonToken token() {
        return parser.currentToken();
    }

    /** The key, or the scalar as it was written. */
    String text() {
        try {
            String text = parser.getText();
            if (text.codePoints().anyMatch(letter -> Character.getType(letter) == Character.SURROGATE)) {
                throw at("half of a surrogate pair (expected: valid Unicode)");
            }
            return text;
        } catch (JsonProcessingException syntax) {
            throw syntax(syntax);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Skips the current value, including its children. */
    void skipValue() {
        try {
            parser.skipChildren();
        } catch (JsonProcessingException syntax) {
            throw syntax(syntax);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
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

    private ManifestException syntax(JsonProcessingException syntax) {
        return new ManifestException(SyntaxProblem.of(syntax).in(source));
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

package io.surestate.manifest.config;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.deser.std.StdDeserializer;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializerBase;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import io.surestate.api.Names;
import io.surestate.api.limits.FileLimits;
import io.surestate.manifest.Quantity;
import io.surestate.manifest.SyntaxProblem;
import io.surestate.manifest.Text;
import io.surestate.manifest.dialect.ManifestException;
import io.surestate.manifest.dialect.Tokens;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads a YAML configuration file into a record and writes the effective configuration back. Unknown and duplicate keys are errors
 * that name the line and the nearest known key; {@link Duration} components are written {@code 2s}; defaults and checks belong to the
 * record's compact constructor, whose {@link IllegalArgumentException} becomes the error shown.
 */
public final class ConfigFile {
    private static final ObjectMapper MAPPER = mapper();

    private ConfigFile() {}

    /** Reads the file; every problem is a {@link ConfigException} that begins with the file's name. */
    public static <T extends Record> T read(Path file, Class<T> type) {
        return read(file, type, config -> {});
    }

    /** With a further check, whose {@link IllegalArgumentException} is shown like those of the record. */
    public static <T extends Record> T read(Path file, Class<T> type, Consumer<T> check) {
        Content content = () -> {
            long size = Files.size(file);
            if (size > FileLimits.MANIFEST_BYTES_MAX) {
                throw new ConfigException(
                        file + ": " + size + " bytes (expected: at most " + FileLimits.MANIFEST_BYTES_MAX + ")");
            }
            return Files.readAllBytes(file);
        };
        return load(file, content, type, check);
    }

    /** Reads a file of one document whatever its keys are; an empty one is a missing node. */
    public static JsonNode tree(Path file) throws IOException {
        String source = file.toString();
        try (JsonParser parser = open(source, Text.decode(Files.readAllBytes(file)))) {
            JsonNode tree = MAPPER.readTree(parser);
            Tokens.expectEnd(source, parser);
            return tree == null ? MAPPER.missingNode() : tree;
        } catch (CharacterCodingException otherEncoding) {
            throw new IOException(notUtf8(file).getMessage(), otherEncoding);
        } catch (JsonProcessingException syntax) {
            throw new IOException(SyntaxProblem.of(syntax).in(source), syntax);
        } catch (ManifestException invalid) {
            throw new IOException(invalid.getMessage(), invalid);
        }
    }

    private static JsonParser open(String source, String text) {
        return Tokens.parser(source, text).enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
    }

    /** Supplies the bytes of a file. */
    public interface Content {
        byte[] read() throws IOException;
    }

    /** As {@link #read}, of a file that somebody else opens. */
    public static <T extends Record> T load(Path file, Content content, Class<T> type, Consumer<T> check) {
        try {
            byte[] bytes = content.read();
            if (bytes.length > FileLimits.MANIFEST_BYTES_MAX) {
                throw new ConfigException(
                        file + ": too large (expected: at most " + FileLimits.MANIFEST_BYTES_MAX + " bytes)");
            }
            String yaml = Text.decode(bytes);
            T config = parse(file.toString(), yaml, type);
            try {
                check.accept(config);
            } catch (IllegalArgumentException refused) {
                throw located(file.toString(), yaml, "", causeMessage(refused));
            }
            return config;
        } catch (CharacterCodingException otherEncoding) {
            throw notUtf8(file);
        } catch (AccessDeniedException denied) {
            throw new ConfigException(file + ": cannot be read: permission denied");
        } catch (NoSuchFileException missing) {
            throw new ConfigException(file + ": no such file (expected: a YAML configuration file)");
        } catch (IOException unreadable) {
            throw new ConfigException(file + ": cannot be read: " + unreadable.getMessage());
        }
    }

    private static ConfigException notUtf8(Path file) {
        return new ConfigException(
                file + ": not UTF-8 text (expected: a file saved as UTF-8, or as UTF-16 with a byte order mark)");
    }

    /** As {@link #read}, from text; {@code source} names it in errors. */
    public static <T extends Record> T parse(String source, String yaml, Class<T> type) {
        try {
            String document = yaml.isBlank() ? "{}" : yaml;
            try (JsonParser parser = open(source, document)) {
                if (parser.nextToken() == null) {
                    return bind(source, "{}", type);
                }
                new KnownKeys(source, parser).check(type);
                Tokens.expectEnd(source, parser);
            }
            return bind(source, document, type);
        } catch (JsonProcessingException syntax) {
            throw new ConfigException(SyntaxProblem.of(syntax).in(source));
        } catch (ManifestException invalid) {
            throw new ConfigException(String.valueOf(invalid.getMessage()));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static <T> T bind(String source, String document, Class<T> type) throws IOException {
        try (JsonParser parser = new DecimalParser(open(source, document))) {
            try {
                T config = MAPPER.readValue(parser, type);
                if (config == null) {
                    throw new ConfigException(source + ": empty (expected: keys and values)");
                }
                return config;
            } catch (ValueInstantiationException refused) {
                throw located(
                        source, document, refused.getPath().isEmpty() ? "" : path(refused), causeMessage(refused));
            } catch (JsonMappingException bad) {
                throw new ConfigException(at(source, parser.currentTokenLocation()) + badValue(bad, parser));
            }
        }
    }

    private static ConfigException located(String source, String document, String section, String message)
            throws IOException {
        try (JsonParser parser = open(source, document)) {
            String line = new KeyLines(parser)
                    .of(section, message)
                    .map(number -> ":" + number)
                    .orElse("");
            return new ConfigException(source + line + ": " + message);
        }
    }

    private static String badValue(JsonMappingException bad, JsonParser parser) throws IOException {
        if (bad instanceof MismatchedInputException mismatched && mismatched.getTargetType() != null) {
            return TypeMismatch.message(path(bad), parser, mismatched.getTargetType());
        }
        if (bad.getCause() instanceof NumberFormatException) {
            return Names.message(path(bad), parser.getText(), "a number with fewer digits");
        }
        String cause = causeMessage(bad);
        String key = parser.currentName() + ": ";
        return path(bad) + ": " + (cause.startsWith(key) ? cause.substring(key.length()) : cause);
    }

    /** The whole configuration with every default filled in, as YAML. */
    public static String write(Record config) {
        try {
            return MAPPER.writeValueAsString(config);
        } catch (JsonProcessingException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static String at(String source, JsonLocation where) {
        return where == null ? source + ": " : source + ":" + where.getLineNr() + ": ";
    }

    private static String path(JsonMappingException problem) {
        StringBuilder path = new StringBuilder();
        for (JsonMappingException.Reference step : problem.getPath()) {
            if (step.getFieldName() == null) {
                path.append('[').append(step.getIndex()).append(']');
            } else {
                // A key that is a URL may hold a secret.
                path.append(path.length() == 0 ? "" : ".")
                        .append(step.getFieldName().replaceFirst("(?s)://.*", "://..."));
            }
        }
        return path.length() == 0 ? "configuration" : path.toString();
    }

    /** Stops at the exception of a check, which names the key; its own cause does not. */
    private static String causeMessage(Throwable problem) {
        Throwable deepest = problem;
        while (!(deepest instanceof IllegalArgumentException) && deepest.getCause() != null) {
            deepest = deepest.getCause();
        }
        return firstLine(String.valueOf(deepest.getMessage()));
    }

    private static String firstLine(String message) {
        int end = message.indexOf('\n');
        return end < 0 ? message : message.substring(0, end);
    }

    private static ObjectMapper mapper() {
        YAMLFactory yaml = YAMLFactory.builder()
                .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
                .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES)
                .build();
        SimpleModule durations = new SimpleModule("durations");
        durations.addDeserializer(Duration.class, new DurationReader());
        durations.addSerializer(Duration.class, new DurationWriter());
        durations.addSerializer(Path.class, ToStringSerializer.instance);
        ObjectMapper mapper = new ObjectMapper(yaml);
        // An empty section or list is an absent one; empty text stays text.
        for (LogicalType section : List.of(LogicalType.POJO, LogicalType.Map, LogicalType.Collection)) {
            mapper.coercionConfigFor(section).setCoercion(CoercionInputShape.EmptyString, CoercionAction.AsNull);
        }
        return mapper.addHandler(new EnumValueHandler())
                .registerModule(durations)
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS);
    }

    private static final class DurationReader extends StdDeserializer<Duration> {
        private static final long serialVersionUID = 1L;

        DurationReader() {
            super(Duration.class);
        }

        @Override
        public Duration deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return Quantity.duration(String.valueOf(parser.currentName()), parser.getText());
        }
    }

    private static final class DurationWriter extends ToStringSerializerBase {
        private static final long serialVersionUID = 1L;

        DurationWriter() {
            super(Duration.class);
        }

        @Override
        public String valueToString(Object value) {
            return Quantity.formatDuration(((Duration) value).toMillis());
        }
    }
}

package io.surestate.cli.input;

import io.surestate.api.Text;
import io.surestate.api.limits.FileLimits;
import io.surestate.api.v1.Plan;
import io.surestate.cli.CliException;
import io.surestate.manifest.dialect.ManifestException;
import io.surestate.manifest.dialect.ManifestReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads manifest files up to a size limit. */
public final class ManifestFiles {
    private static final String STANDARD_INPUT = "-";
    private static final Pattern FILE_NAME = Pattern.compile("(?is)[^.].*\\.(ya?ml|json)");
    private static final int FILES_MAX = 1_000;

    private ManifestFiles() {}

    /** Parses a manifest's text. */
    public interface Parser<T> {
        /**
         * Returns the parsed value.
         *
         * @param source the file name for error messages
         */
        T parse(String source, String text);
    }

    /**
     * Reads and parses a whole file.
     *
     * @param file {@code -} = {@code in}
     * @param what the file is, such as "a job file"
     */
    public static <T> T read(String file, InputStream in, String what, Parser<T> parser) {
        if (file.equals(STANDARD_INPUT)) {
            return parse("standard input", in, what, parser);
        }
        try (InputStream opened = Files.newInputStream(Path.of(file))) {
            return parse(file, opened, what, parser);
        } catch (NoSuchFileException missing) {
            throw CliException.usage(file + ": no such file (expected: " + what + " in YAML or JSON)");
        } catch (IOException unreadable) {
            throw CliException.usage(file + ": cannot be read: " + unreadable.getMessage());
        }
    }

    private static <T> T parse(String source, InputStream in, String what, Parser<T> parser) {
        try {
            byte[] bytes = in.readNBytes(FileLimits.MANIFEST_BYTES_MAX + 1);
            if (bytes.length > FileLimits.MANIFEST_BYTES_MAX) {
                throw new ManifestException(
                        source + ": too large (expected: at most " + FileLimits.MANIFEST_BYTES_MAX + " bytes)");
            }
            return parseText(source, Text.decode(bytes), parser);
        } catch (CharacterCodingException notText) {
            throw new ManifestException(source + ": not UTF-8 text (expected: " + what + " in YAML or JSON)");
        } catch (IOException unreadable) {
            throw CliException.usage(source + ": cannot be read: " + unreadable.getMessage());
        }
    }

    /** Text that was copied from a web page often has no-break spaces, which look right and are no blanks to YAML. */
    private static <T> T parseText(String source, String text, Parser<T> parser) {
        try {
            return parser.parse(source, text);
        } catch (ManifestException refused) {
            int at = text.indexOf('\u00a0');
            if (at < 0) {
                throw refused;
            }
            throw new ManifestException(refused.getMessage() + "; line "
                    + text.substring(0, at + 1).lines().count() + " has a no-break space (U+00A0)");
        }
    }

    /** The YAML and JSON files directly in a directory, by name and without hidden ones. */
    public static List<Path> list(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            List<Path> files = entries.filter(file -> FILE_NAME
                            .matcher(String.valueOf(file.getFileName()))
                            .matches())
                    .filter(Files::isRegularFile)
                    .limit(FILES_MAX + 1)
                    .sorted()
                    .toList();
            if (files.size() > FILES_MAX) {
                throw CliException.usage(directory + ": too many files (expected: at most " + FILES_MAX + ")");
            }
            return files;
        } catch (IOException | UncheckedIOException unreadable) {
            throw CliException.usage(directory + ": cannot be read: " + unreadable.getMessage());
        }
    }

    /** Reads a plan file; {@code -} reads {@code in}. */
    public static Plan readPlan(String file, InputStream in) {
        return read(file, in, "a plan", (source, text) -> {
            Plan.Builder plan = Plan.newBuilder();
            new ManifestReader().read(source, text, plan);
            return plan.build();
        });
    }
}

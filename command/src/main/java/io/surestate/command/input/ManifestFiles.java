package io.surestate.command.input;

import io.surestate.api.limits.FileLimits;
import io.surestate.api.v1.Plan;
import io.surestate.command.Caller;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.manifest.Text;
import io.surestate.manifest.dialect.ManifestException;
import io.surestate.manifest.dialect.ManifestReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads manifest files up to a size limit. */
public final class ManifestFiles {
    private static final String STANDARD_INPUT = "-";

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
     * @param file is {@code -} to read {@code in}
     * @param what says what the file is, such as "a job file"
     */
    public static <T> T read(Caller caller, String file, InputStream in, String what, Parser<T> parser) {
        if (file.equals(STANDARD_INPUT)) {
            return parse("standard input", in, what, parser);
        }
        try {
            byte[] bytes = caller.read(Path.of(file), FileLimits.MANIFEST_BYTES_MAX + 1);
            return parse(file, new ByteArrayInputStream(bytes), what, parser);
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
            throw new ManifestException(source + ": not UTF-8 text (expected: " + what + " saved as UTF-8)");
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

    /** Reads a plan file; {@code -} reads the standard input. */
    public static Plan readPlan(CliContext context, String file) {
        return read(context.caller(), file, context.in(), "a plan", (source, text) -> {
            Plan.Builder plan = Plan.newBuilder();
            new ManifestReader().read(source, text, plan);
            return plan.build();
        });
    }
}

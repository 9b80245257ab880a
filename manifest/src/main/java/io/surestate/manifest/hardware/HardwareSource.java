package io.surestate.manifest.hardware;

import io.surestate.api.Names;
import io.surestate.api.limits.FileLimits;

/**
 * The input of a hardware reader. Immutable.
 *
 * @param name the file name for error messages
 * @param model device model for formats that omit it; empty = unknown
 * @param includes opens included files
 */
public record HardwareSource(String name, String text, String model, IncludeResolver includes) {
    /**
     * Takes a text of bounded length.
     *
     * @throws HardwareException the text is too long
     */
    public HardwareSource {
        if (text.length() > FileLimits.HARDWARE_FILE_BYTES_MAX) {
            throw new HardwareException(name + ": " + text.length() + " characters (expected: at most "
                    + FileLimits.HARDWARE_FILE_BYTES_MAX + ")");
        }
    }

    /** A text that may include no other file. */
    public HardwareSource(String name, String text, String model) {
        this(name, text, model, IncludeResolver.NONE);
    }

    HardwareException problem(String problem) {
        return new HardwareException(name + ": " + problem);
    }

    /** @param line from 1; 0 = unknown */
    HardwareException at(int line, String problem) {
        return new HardwareException(name + (line == 0 ? "" : ":" + line) + ": " + problem);
    }

    HardwareException at(int line, String field, String value, String expected) {
        return at(line, Names.message(field, value, expected));
    }
}

package io.surestate.command.input;

import io.surestate.command.Caller;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/** Reads what {@code /proc} says of a command's caller. */
public final class ProcFiles {
    /** The status lists the groups, of which there may be 65,536. */
    private static final int BYTES_MAX = 1 << 20;

    private ProcFiles() {}

    /** Reads a file such as {@code self/limits}. The result is empty on other systems than Linux. */
    public static Optional<String> read(Caller caller, String name) {
        try {
            return Optional.of(new String(caller.read(Path.of("/proc", name), BYTES_MAX), StandardCharsets.ISO_8859_1));
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }
}

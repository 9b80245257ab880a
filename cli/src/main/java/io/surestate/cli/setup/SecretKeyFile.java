package io.surestate.cli.setup;

import io.surestate.command.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;

/** Creates the file that servers name as {@code secretKeyFile}. */
public final class SecretKeyFile {
    public static final String NAME = "secrets.key";

    private static final int KEY_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private SecretKeyFile() {}

    /** Writes one with a new key, unless it exists. */
    public static Path create(Path file) {
        if (!Files.exists(file)) {
            byte[] key = new byte[KEY_BYTES];
            RANDOM.nextBytes(key);
            PrivateFiles.write(
                    file,
                    "# The first key encrypts jobs and secrets, and all decrypt. See docs/operate/tls.md.\n"
                            + Base64.getEncoder().encodeToString(key) + "\n");
        }
        return file;
    }

    static void copy(Path from, Path to) {
        try {
            PrivateFiles.write(to, Files.readString(from));
        } catch (IOException unreadable) {
            throw CliException.refused("FAILED: " + from + " cannot be read: " + unreadable);
        }
    }
}

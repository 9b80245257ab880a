package io.surestate.client.discovery;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.function.Consumer;

/** Keeps a file that all accounts may read at the newest text. A failed write is logged once, and repeated at the next call. Not thread-safe. */
public final class PublishedFile {
    private final Path file;
    private final Consumer<String> log;

    private boolean failing;

    public PublishedFile(Path file, Consumer<String> log) {
        this.file = file;
        this.log = log;
    }

    /** Replaces the file atomically, unless it has this text already. */
    public void write(String text) {
        try {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            if (Files.isRegularFile(file)
                    && Files.size(file) == bytes.length
                    && Arrays.equals(Files.readAllBytes(file), bytes)) {
                return;
            }
            Path fresh = file.resolveSibling(file.getFileName() + ".tmp");
            Files.deleteIfExists(fresh);
            Files.writeString(fresh, text, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-r--r--"));
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);

            failing = false;
        } catch (IOException failed) {
            if (!failing) {
                log.accept("Could not write " + file + ": " + failed);
            }
            failing = true;
        }
    }
}

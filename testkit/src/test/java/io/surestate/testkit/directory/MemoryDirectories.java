package io.surestate.testkit.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Makes the directories of all tests here in the machine's memory, where it has room for them and lets programs run from there, else where Java
 * makes them. Servers force every entry of their log, for which a test on a busy disk does little but wait; a killed process
 * leaves the same files in either place.
 */
public final class MemoryDirectories implements TempDirFactory {
    private static final Path MEMORY = Path.of("/dev/shm");
    private static final long ROOM_MIN = 2L << 30;
    private static final boolean USABLE = usable();

    private static boolean usable() {
        try {
            if (!Files.isWritable(MEMORY) || Files.getFileStore(MEMORY).getUsableSpace() < ROOM_MIN) {
                return false;
            }
            Path program = Files.createTempFile(MEMORY, "program", "");
            boolean runs = program.toFile().setExecutable(true) && Files.isExecutable(program);
            Files.delete(program);
            return runs;
        } catch (IOException notThere) {
            return false;
        }
    }

    public static Path create(String prefix) throws IOException {
        return USABLE ? Files.createTempDirectory(MEMORY, prefix) : Files.createTempDirectory(prefix);
    }

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
        return create("surestate");
    }
}

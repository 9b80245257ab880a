package io.surestate.agent.step.owner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Supplier;

/** Keeps the lines of a {@link StepOwner} for the next agent. Nothing is synced, because no step outlives its node. Not thread-safe. */
final class OwnerJournal {
    private static final long COMPACTION_BYTES_MIN = 256 << 10;

    private final Path file;

    /** What follows this position is the start of a line whose write has failed. */
    private long length;

    private long compactedLength;

    OwnerJournal(Path file) {
        this.file = file;
    }

    /** Returns the whole lines. It must precede the other methods. */
    List<String> read() throws IOException {
        String text = Files.exists(file) ? Files.readString(file, StandardCharsets.US_ASCII) : "";
        String whole = text.substring(0, text.lastIndexOf('\n') + 1);
        length = whole.length();
        return whole.lines().toList();
    }

    void append(String line) {
        ByteBuffer bytes = StandardCharsets.US_ASCII.encode(line + "\n");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (bytes.hasRemaining()) {
                channel.write(bytes, length + bytes.position());
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        length += bytes.limit();
    }

    /** Replaces the lines by a snapshot once they have doubled. */
    void compact(Supplier<List<String>> snapshot) throws IOException {
        if (length > Math.max(COMPACTION_BYTES_MIN, 2 * compactedLength)) {
            Path fresh = Files.write(file.resolveSibling("compacted"), snapshot.get(), StandardCharsets.US_ASCII);
            compactedLength = Files.size(fresh);
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
            length = compactedLength;
        }
    }
}

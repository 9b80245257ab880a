package io.surestate.api;

import io.surestate.api.v1.JobSteps;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;

/** Follows the {@link StepLog} in a task's own directory. The agent reads it as root, so it follows no link. Thread-safe. */
public final class StepLogFile {
    private static final int CHUNK_BYTES = 64 << 10;
    /** Of one call, which then has read the lines of some 50,000 steps. */
    private static final int CHUNKS_MAX = 64;

    private final Path file;
    private final StepLog log = new StepLog();
    private final Consumer<String> reader;
    private long offset;

    public StepLogFile(Path taskDirectory) {
        this.file = taskDirectory.resolve(StepProtocol.STEP_LOG_FILE);
        this.reader = log::add;
    }

    /** Passes the lines to a reader instead of folding them. */
    public StepLogFile(Path taskDirectory, Consumer<String> reader) {
        this.file = taskDirectory.resolve(StepProtocol.STEP_LOG_FILE);
        this.reader = reader;
    }

    /** Reads what was added, and returns whether that was anything. */
    public synchronized boolean advance() {
        long before = offset;
        read();
        return offset > before;
    }

    /** Reads what was added, and returns the records of a task that runs. */
    public synchronized JobSteps records() {
        read();
        return log.records();
    }

    /** The same for a task that has ended. */
    public synchronized JobSteps finalRecords() {
        read();
        return log.finalRecords();
    }

    private void read() {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        // Opened for writing too, a pipe that has just taken the file's place does not block.
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            boolean advances = true;
            for (int chunks = 0; advances && chunks < CHUNKS_MAX && offset < channel.size(); chunks++) {
                advances = readChunk(channel);
            }
        } catch (IOException unreadable) {
            // The job has replaced the file, and keeps the records that it had.
        }
    }

    /** Returns whether it got past a line. */
    private boolean readChunk(FileChannel channel) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        int length = Math.max(0, channel.read(chunk, offset));
        int whole = length;
        while (whole > 0 && chunk.get(whole - 1) != '\n') {
            whole--;
        }
        new String(chunk.array(), 0, whole, StandardCharsets.UTF_8).lines().forEach(reader);
        int passed = whole == 0 && length == CHUNK_BYTES ? length : whole;
        offset += passed;
        return passed > 0;
    }
}

package io.surestate.server.replication.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;

/** A snapshot as Ratis sends it to other servers: it asks for the files before it reads each chunk. Thread-safe. */
final class SendableSnapshot extends FileListSnapshotInfo {
    private static final Duration CHUNK_GAP_MAX = Duration.ofMinutes(1);

    private final Path directory;
    private volatile long requestedNanos = System.nanoTime() - CHUNK_GAP_MAX.toNanos();

    SendableSnapshot(Path directory, List<FileInfo> files, TermIndex position) {
        super(files, position);
        this.directory = directory;
    }

    Path directory() {
        return directory;
    }

    @Override
    public List<FileInfo> getFiles() {
        retain();
        return super.getFiles();
    }

    /** Keeps its files, and the log behind it, for another while. */
    void retain() {
        requestedNanos = System.nanoTime();
    }

    /** Its files must stay. */
    boolean isBeingSent() {
        return System.nanoTime() - requestedNanos < CHUNK_GAP_MAX.toNanos();
    }
}

package io.surestate.statemachine.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * A checkpoint that does not stop writes: it begins by switching the memtables, and links the files once those are
 * flushed. RocksDB's own checkpoint includes whatever is written until it returns, so the writer would have to wait for
 * the flush.
 */
final class RocksCheckpoint {
    private static final long POLL_NANOS = 2_000_000;

    private final RocksHandles handles;
    private final Object writeLock;
    /** Of the last row in the checkpoint. */
    private final long sequence;

    private RocksCheckpoint(RocksHandles handles, Object writeLock) {
        this.handles = handles;
        this.writeLock = writeLock;
        this.sequence = handles.db().getLatestSequenceNumber();
    }

    /** @param writeLock held during each write */
    static RocksCheckpoint begin(RocksHandles handles, Object writeLock) throws RocksDBException {
        RocksCheckpoint checkpoint = new RocksCheckpoint(handles, writeLock);
        checkpoint.flush(false);
        return checkpoint;
    }

    /** False if later rows may be in the files. */
    boolean finish(Path directory) throws RocksDBException, IOException {
        awaitFlush();
        RocksDB db = handles.db();
        db.disableFileDeletions();
        try {
            RocksDB.LiveFiles live = db.getLiveFiles(false);
            if (!allLaterRowsAreInActiveMemtables()) {
                return false;
            }
            link(live, Path.of(db.getName()), Files.createDirectory(directory));
            return true;
        } finally {
            db.enableFileDeletions();
        }
    }

    private void flush(boolean wait) throws RocksDBException {
        try (FlushOptions options = new FlushOptions()) {
            handles.db().flush(options.setWaitForFlush(wait), handles.families());
        }
    }

    /** The Java binding cannot wait for a flush without starting another. */
    private void awaitFlush() throws RocksDBException {
        while (sum("rocksdb.num-immutable-mem-table") > 0) {
            if (handles.db().getLongProperty("rocksdb.background-errors") > 0) {
                // Throws that error.
                flush(true);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Each row takes one sequence number. */
    private boolean allLaterRowsAreInActiveMemtables() throws RocksDBException {
        synchronized (writeLock) {
            return sum("rocksdb.num-entries-active-mem-table") == handles.db().getLatestSequenceNumber() - sequence;
        }
    }

    private long sum(String property) throws RocksDBException {
        long sum = 0;
        for (ColumnFamilyHandle family : handles.families()) {
            sum += handles.db().getLongProperty(family, property);
        }
        return sum;
    }

    /** RocksDB may have appended to the manifest since it listed the files, or have started a new one. */
    private static void link(RocksDB.LiveFiles live, Path from, Path to) throws IOException {
        for (String listed : live.files) {
            String name = Path.of(listed).getFileName().toString();
            if (name.endsWith(".sst")) {
                Files.createLink(to.resolve(name), from.resolve(name));
            } else if (name.startsWith("MANIFEST-")) {
                Files.copy(from.resolve(name), to.resolve(name));
                try (FileChannel manifest = FileChannel.open(to.resolve(name), StandardOpenOption.WRITE)) {
                    manifest.truncate(live.manifestFileSize);
                }
                Files.writeString(to.resolve("CURRENT"), name + "\n");
            } else if (!name.equals("CURRENT")) {
                Files.copy(from.resolve(name), to.resolve(name));
            }
        }
    }
}

package io.surestate.statemachine.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.surestate.statemachine.state.value.Invariants;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;

/**
 * The store on disk, in RocksDB. Its own write-ahead log is off: the Raft log serves as one, and what is not in a
 * checkpoint is applied again from there.
 *
 * <p>Readers share a lock that closing takes exclusively, because a native handle used after close kills the process.
 */
public final class RocksStateStore implements StateStore {
    /** Less than a write buffer, so that flushed files never pile up. */
    private static final long BYTES_BEFORE_COMPACTIONS = 8 << 20;

    /** A large batch is encoded in parts, so that it is never on the heap as a whole. */
    private static final long CHUNK_BYTES = 128 << 10;

    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final Object writeLock = new Object();
    private final RocksHandles handles;
    private final AtomicLong bytesWritten = new AtomicLong();
    private final AtomicBoolean compacting = new AtomicBoolean();
    private boolean open = true;

    private RocksStateStore(RocksHandles handles) {
        this.handles = handles;
    }

    /** Opens or makes the store in a directory that no one else has open. */
    public static RocksStateStore open(Path directory) {
        return new RocksStateStore(RocksHandles.at(directory));
    }

    @Override
    public Optional<ByteString> get(Family family, ByteString key) {
        return reading(() -> {
            try {
                return Optional.ofNullable(handles.db().get(handle(family), key.toByteArray()))
                        .map(UnsafeByteOperations::unsafeWrap);
            } catch (RocksDBException failed) {
                throw new StoreException("read", failed);
            }
        });
    }

    @Override
    public void scan(Family family, ByteString prefix, ByteString from, RowVisitor visitor) {
        ByteString start = ByteString.unsignedLexicographicalComparator().compare(from, prefix) > 0 ? from : prefix;
        reading(() -> {
            try (RocksIterator rows = handles.db().newIterator(handle(family))) {
                rows.seek(start.toByteArray());
                while (visit(rows, prefix, visitor)) {
                    rows.next();
                }
            }
            return true;
        });
    }

    @Override
    public void scanBack(Family family, ByteString prefix, ByteString before, RowVisitor visitor) {
        ByteString end = before.isEmpty() ? StateStore.prefixEnd(prefix) : before;
        reading(() -> {
            try (RocksIterator rows = handles.db().newIterator(handle(family))) {
                seekBefore(rows, end);
                while (visit(rows, prefix, visitor)) {
                    rows.prev();
                }
            }
            return true;
        });
    }

    @Override
    public void write(StoreBatch batch) {
        reading(() -> {
            WriteBatchEncoder chunk = new WriteBatchEncoder();
            for (StoreBatch.Write write : batch.writes()) {
                if (chunk.bytes() >= CHUNK_BYTES) {
                    writeChunk(chunk.encode());
                    chunk = new WriteBatchEncoder();
                }
                if (write instanceof StoreBatch.Put put) {
                    chunk.put(handles.familyId(put.family()), put.key(), put.value());
                } else {
                    chunk.delete(handles.familyId(write.family()), write.key());
                }
            }
            writeChunk(chunk.encode());
            return true;
        });
    }

    private void writeChunk(byte[] encoded) {
        try (WriteBatch rows = new WriteBatch(encoded)) {
            synchronized (writeLock) {
                handles.db().write(handles.withoutLog(), rows);
            }
            if (bytesWritten.addAndGet(encoded.length) >= BYTES_BEFORE_COMPACTIONS) {
                startCompactions();
            }
        } catch (RocksDBException failed) {
            throw new StoreException("write", failed);
        }
    }

    @Override
    public PendingCheckpoint beginCheckpoint(Path directory) {
        RocksCheckpoint checkpoint = reading(() -> {
            try {
                return RocksCheckpoint.begin(handles, writeLock);
            } catch (RocksDBException failed) {
                throw new StoreException("checkpoint into " + directory, failed);
            }
        });
        return () -> finish(checkpoint, directory);
    }

    private boolean finish(RocksCheckpoint checkpoint, Path directory) {
        lock.readLock().lock();
        try {
            boolean made = open && checkpoint.finish(directory);
            if (made) {
                startCompactions();
            }
            return made;
        } catch (RocksDBException | IOException failed) {
            throw new StoreException("checkpoint into " + directory, failed);
        } finally {
            lock.readLock().unlock();
        }
    }

    @Override
    public void close() {
        lock.writeLock().lock();
        try {
            if (open) {
                open = false;
                handles.close();
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    private void startCompactions() throws RocksDBException {
        if (!compacting.getAndSet(true)) {
            handles.enableCompactions();
        }
    }

    private <R> R reading(Supplier<R> work) {
        lock.readLock().lock();
        try {
            Invariants.check(open, "the store is open");
            return work.get();
        } finally {
            lock.readLock().unlock();
        }
    }

    private ColumnFamilyHandle handle(Family family) {
        return handles.family(family);
    }

    private static void seekBefore(RocksIterator rows, ByteString end) {
        if (end.isEmpty()) {
            rows.seekToLast();
            return;
        }
        rows.seekForPrev(end.toByteArray());
        if (rows.isValid() && UnsafeByteOperations.unsafeWrap(rows.key()).equals(end)) {
            rows.prev();
        }
    }

    /** Returns whether there may be more. */
    private static boolean visit(RocksIterator rows, ByteString prefix, RowVisitor visitor) {
        if (!rows.isValid()) {
            try {
                rows.status();
            } catch (RocksDBException failed) {
                throw new StoreException("scan", failed);
            }
            return false;
        }
        ByteString key = UnsafeByteOperations.unsafeWrap(rows.key());
        return key.startsWith(prefix) && visitor.row(key, UnsafeByteOperations.unsafeWrap(rows.value()));
    }
}

package io.surestate.statemachine.store;

import com.google.protobuf.ByteString;
import io.surestate.statemachine.state.value.Invariants;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;

/**
 * The store on disk, in RocksDB. Its own write-ahead log is off: the Raft log serves as one, and what is not in a
 * checkpoint is applied again from there. Small batches are collected, and reach RocksDB together or before the next read.
 *
 * <p>Readers share a lock that closing takes exclusively, because a native handle used after close kills the process.
 */
public final class RocksStateStore implements StateStore {
    /** Less than a write buffer, so that flushed files never pile up. */
    private static final long BYTES_BEFORE_COMPACTIONS = 8 << 20;

    /** Rows are written in parts of this size, so a large batch is never on the heap as a whole. */
    private static final long CHUNK_BYTES = 128 << 10;

    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final Object writeLock = new Object();
    private final RocksHandles handles;
    private final RowReader present;
    private final List<Reader> snapshots = Collections.synchronizedList(new ArrayList<>());
    private final AtomicLong bytesWritten = new AtomicLong();
    private final AtomicBoolean compacting = new AtomicBoolean();
    /** These rows follow all that RocksDB has. The write lock guards changes, and keeps the rows here until they can be read there. */
    private volatile @Nullable WriteBatchEncoder unwritten;

    private boolean open = true;

    private RocksStateStore(RocksHandles handles) {
        this.handles = handles;
        this.present = new Reader(null);
    }

    /** Opens or makes the store in a directory that no one else has open. */
    public static RocksStateStore open(Path directory) {
        return new RocksStateStore(RocksHandles.at(directory));
    }

    @Override
    public Optional<ByteString> get(Family family, ByteString key) {
        return present.get(family, key);
    }

    @Override
    public void scan(Family family, ByteString prefix, ByteString from, RowVisitor visitor) {
        present.scan(family, prefix, from, visitor);
    }

    @Override
    public void scanBack(Family family, ByteString prefix, ByteString before, RowVisitor visitor) {
        present.scanBack(family, prefix, before, visitor);
    }

    @Override
    public ReadSnapshot snapshot() {
        return reading(() -> {
            writeCollected();
            Reader snapshot = new Reader(Objects.requireNonNull(handles.db().getSnapshot()));
            snapshots.add(snapshot);
            return snapshot;
        });
    }

    @Override
    public void write(StoreBatch batch) {
        reading(() -> {
            WriteBatchEncoder chunk = new WriteBatchEncoder();
            for (StoreBatch.Write write : batch.writes()) {
                if (chunk.bytes() >= CHUNK_BYTES) {
                    collect(chunk);
                    chunk = new WriteBatchEncoder();
                }
                if (write instanceof StoreBatch.Put put) {
                    chunk.put(handles.familyId(put.family()), put.key(), put.value());
                } else {
                    chunk.delete(handles.familyId(write.family()), write.key());
                }
            }
            collect(chunk);
            return true;
        });
    }

    private void collect(WriteBatchEncoder chunk) {
        synchronized (writeLock) {
            WriteBatchEncoder rows = Objects.requireNonNullElseGet(unwritten, WriteBatchEncoder::new);
            rows.addAll(chunk);
            unwritten = rows;
            if (rows.bytes() >= CHUNK_BYTES) {
                writeCollected();
            }
        }
    }

    /** After a failure the rows stay, so that no read or checkpoint succeeds without them. */
    private void writeCollected() {
        if (unwritten == null) {
            return;
        }
        synchronized (writeLock) {
            WriteBatchEncoder rows = unwritten;
            if (rows == null) {
                return;
            }
            try (WriteBatch encoded = new WriteBatch(rows.encode())) {
                handles.db().write(handles.withoutLog(), encoded);
                unwritten = null;
                if (bytesWritten.addAndGet(rows.bytes()) >= BYTES_BEFORE_COMPACTIONS) {
                    startCompactions();
                }
            } catch (RocksDBException failed) {
                throw new StoreException("write", failed);
            }
        }
    }

    @Override
    public PendingCheckpoint beginCheckpoint(Path directory) {
        RocksCheckpoint checkpoint = reading(() -> {
            try {
                writeCollected();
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
                List.copyOf(snapshots).forEach(Reader::close);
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

    /** Reads under the lock that keeps the store open. */
    private final class Reader implements ReadSnapshot {
        private final RocksReader rows;

        Reader(@Nullable Snapshot snapshot) {
            this.rows = new RocksReader(handles, snapshot);
        }

        @Override
        public Optional<ByteString> get(Family family, ByteString key) {
            return read(() -> rows.get(family, key));
        }

        @Override
        public void scan(Family family, ByteString prefix, ByteString from, RowVisitor visitor) {
            read(() -> {
                rows.scan(family, prefix, from, visitor);
                return true;
            });
        }

        @Override
        public void scanBack(Family family, ByteString prefix, ByteString before, RowVisitor visitor) {
            read(() -> {
                rows.scanBack(family, prefix, before, visitor);
                return true;
            });
        }

        private <R> R read(Supplier<R> work) {
            return reading(() -> {
                if (rows.snapshot() == null) {
                    writeCollected();
                }
                return work.get();
            });
        }

        @Override
        public void close() {
            lock.readLock().lock();
            try {
                if (snapshots.remove(this)) {
                    handles.db().releaseSnapshot(rows.snapshot());
                }
            } finally {
                lock.readLock().unlock();
            }
        }
    }
}

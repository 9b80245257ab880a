package io.surestate.statemachine.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/** Reads the rows of RocksDB, as they are or as they were at a snapshot. The caller keeps both open meanwhile. */
record RocksReader(RocksHandles handles, @Nullable Snapshot snapshot) implements RowReader {
    @Override
    public Optional<ByteString> get(Family family, ByteString key) {
        try (ReadOptions options = new ReadOptions()) {
            return Optional.ofNullable(
                            handles.db().get(handles.family(family), options.setSnapshot(snapshot), key.toByteArray()))
                    .map(UnsafeByteOperations::unsafeWrap);
        } catch (RocksDBException failed) {
            throw new StoreException("read", failed);
        }
    }

    @Override
    public void scan(Family family, ByteString prefix, ByteString from, RowVisitor visitor) {
        ByteString start = ByteString.unsignedLexicographicalComparator().compare(from, prefix) > 0 ? from : prefix;
        iterate(family, StateStore.prefixEnd(prefix), ReadOptions::setIterateUpperBound, rows -> {
            rows.seek(start.toByteArray());
            while (visit(rows, prefix, visitor)) {
                rows.next();
            }
        });
    }

    @Override
    public void scanBack(Family family, ByteString prefix, ByteString before, RowVisitor visitor) {
        iterate(family, prefix, ReadOptions::setIterateLowerBound, rows -> {
            seekBefore(rows, before.isEmpty() ? StateStore.prefixEnd(prefix) : before);
            while (visit(rows, prefix, visitor)) {
                rows.prev();
            }
        });
    }

    /** Without a bound, an iterator would walk over all deleted rows beyond the prefix in search of the next live one. */
    private void iterate(
            Family family, ByteString bound, BiConsumer<ReadOptions, Slice> side, Consumer<RocksIterator> work) {
        try (Slice slice = new Slice(bound.toByteArray());
                ReadOptions options = new ReadOptions()) {
            if (!bound.isEmpty()) {
                side.accept(options, slice);
            }
            try (RocksIterator rows = handles.db().newIterator(handles.family(family), options.setSnapshot(snapshot))) {
                work.accept(rows);
            }
        }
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

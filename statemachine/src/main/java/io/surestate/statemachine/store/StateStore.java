package io.surestate.statemachine.store;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.Optional;

/**
 * An ordered key-value store, written in batches. One thread writes, any thread reads; {@link #close()} waits for readers,
 * and every call after it throws {@link IllegalStateException}. What was written is durable in a {@link #beginCheckpoint checkpoint} only.
 */
public interface StateStore extends AutoCloseable {
    /** Receives the rows of a scan. */
    interface RowVisitor {
        /** Returns whether to go on. */
        boolean row(ByteString key, ByteString value);
    }

    /** The slow half of a checkpoint, for any thread; writes go on meanwhile. */
    interface PendingCheckpoint {
        /**
         * Makes the directory, from which the same rows can be opened again; its files are not yet forced to disk. Returns
         * false and makes nothing if the store was closed, or later writes have reached its files.
         */
        boolean finish();
    }

    Optional<ByteString> get(Family family, ByteString key);

    /** Rows whose key begins with the prefix and is at or after {@code from}, ascending in unsigned byte order. */
    void scan(Family family, ByteString prefix, ByteString from, RowVisitor visitor);

    /** Rows whose key begins with the prefix and is before {@code before} (empty = from the last on), descending. */
    void scanBack(Family family, ByteString prefix, ByteString before, RowVisitor visitor);

    /** Meanwhile readers may see a part of the batch; a checkpoint holds it whole. */
    void write(StoreBatch batch);

    /** Fixes the rows of a checkpoint, between two writes. The directory must not exist. */
    PendingCheckpoint beginCheckpoint(Path directory);

    @Override
    void close();

    /** The smallest key that is greater than every key with this prefix; empty = there is none. */
    static ByteString prefixEnd(ByteString prefix) {
        byte[] bytes = prefix.toByteArray();
        for (int i = bytes.length - 1; i >= 0; i--) {
            if (bytes[i] != (byte) 0xFF) {
                bytes[i]++;
                return ByteString.copyFrom(bytes, 0, i + 1);
            }
        }
        return ByteString.EMPTY;
    }
}

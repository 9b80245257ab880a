package io.surestate.statemachine.store;

import com.google.protobuf.ByteString;
import java.nio.file.Path;

/**
 * An ordered key-value store, written in batches. One thread writes, any thread reads; {@link #close()} waits for readers,
 * and every call after it throws {@link IllegalStateException}. What was written is durable in a {@link #beginCheckpoint checkpoint} only.
 */
public interface StateStore extends RowReader, AutoCloseable {
    /** Keeps the rows of one moment until it or its store is closed. Nobody may read it while or after it is closed. */
    interface ReadSnapshot extends RowReader, AutoCloseable {
        @Override
        void close();
    }

    /** The slow half of a checkpoint, for any thread; writes go on meanwhile. */
    interface PendingCheckpoint {
        /**
         * Makes the directory, from which the same rows can be opened again; its files are not yet forced to disk. Returns
         * false and makes nothing if the store was closed, or later writes have reached its files.
         */
        boolean finish();
    }

    /** Fixes the present rows for readers, between two writes. */
    ReadSnapshot snapshot();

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

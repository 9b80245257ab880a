package io.surestate.statemachine.store;

import com.google.protobuf.ByteString;
import java.util.Optional;

/** Reads the rows of a store, or of a snapshot of one. Thread-safe. */
public interface RowReader {
    /** Receives the rows of a scan. */
    interface RowVisitor {
        /** Returns whether to go on. */
        boolean row(ByteString key, ByteString value);
    }

    Optional<ByteString> get(Family family, ByteString key);

    /** Rows whose key begins with the prefix and is at or after {@code from}, ascending in unsigned byte order. */
    void scan(Family family, ByteString prefix, ByteString from, RowVisitor visitor);

    /** Rows whose key begins with the prefix and is before {@code before} (empty = from the last on), descending. */
    void scanBack(Family family, ByteString prefix, ByteString before, RowVisitor visitor);
}

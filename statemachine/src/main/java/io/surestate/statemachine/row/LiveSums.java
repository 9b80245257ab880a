package io.surestate.statemachine.row;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;

/** The sums of all live rows, in buckets by key so that a mismatch can be narrowed down. Apply thread only. */
final class LiveSums {
    static final int BUCKETS = 256;

    private final ByteBuffer buckets = ByteBuffer.allocate(BUCKETS * Sum.BYTES);

    /** Adds a row's sum, or the difference between two of its versions. */
    void add(ByteString key, Sum by) {
        int at = bucket(key) * Sum.BYTES;
        Sum.of(buckets.position(at)).plus(by).writeTo(buckets.position(at));
    }

    /** Valid until the next change. */
    ByteBuffer bytes() {
        return ByteBuffer.wrap(buckets.array());
    }

    /** Any stable spread of keys will do. */
    private static int bucket(ByteString key) {
        int hash = 1;
        for (int i = 0; i < key.size(); i++) {
            hash = 31 * hash + key.byteAt(i);
        }
        return (hash ^ hash >>> 8 ^ hash >>> 16 ^ hash >>> 24) & (BUCKETS - 1);
    }
}

package io.surestate.statemachine.store;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/** An ordered batch of writes. Not thread-safe. */
public final class StoreBatch {
    /** One row is put, or deleted where the value is absent. */
    public sealed interface Write {
        Family family();

        ByteString key();
    }

    public record Put(Family family, ByteString key, Supplier<ByteString> encoder) implements Write {
        public ByteString value() {
            return encoder.get();
        }
    }

    public record Delete(Family family, ByteString key) implements Write {}

    private static final long ENCODED_BYTES_MAX = 2 << 20;

    private final List<Write> writes = new ArrayList<>();
    private long bytes;

    public void put(Family family, ByteString key, ByteString value) {
        writes.add(new Put(family, key, () -> value));
    }

    /** The value is encoded when it is written. */
    public void put(Family family, ByteString key, Supplier<ByteString> encoder) {
        writes.add(new Put(family, key, encoder));
    }

    /**
     * One small entry can change every job there is, and their encodings would double the heap. So a full batch drops the value and
     * encodes it again when it is written.
     */
    public void put(Family family, ByteString key, ByteString value, Supplier<ByteString> encodeAgain) {
        bytes += value.size();
        writes.add(new Put(family, key, bytes <= ENCODED_BYTES_MAX ? () -> value : encodeAgain));
    }

    public void delete(Family family, ByteString key) {
        writes.add(new Delete(family, key));
    }

    public List<Write> writes() {
        return Collections.unmodifiableList(writes);
    }
}

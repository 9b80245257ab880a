package io.surestate.statemachine.row;

import com.google.protobuf.ByteString;
import io.surestate.api.Checksums;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/** SHA-256 over rows and sums. Not thread-safe. */
final class Sha256 {
    private final MessageDigest digest = Checksums.sha256();
    /** The digest copies read-only buffers piecemeal, so most rows are put together here first. */
    private final ByteBuffer row = ByteBuffer.allocate(8 << 10);

    /** The sum of one row. */
    Sum rowSum(ByteString key, ByteString value) {
        row.clear().putInt(key.size());
        append(key);
        append(value);
        digest.update(row.flip());
        return Sum.of(ByteBuffer.wrap(digest.digest()));
    }

    private void append(ByteString part) {
        if (part.size() <= row.remaining()) {
            part.copyTo(row);
        } else {
            digest.update(row.flip());
            row.clear();
            digest.update(part.asReadOnlyByteBuffer());
        }
    }

    ByteString hash(ByteBuffer... parts) {
        for (ByteBuffer part : parts) {
            digest.update(part);
        }
        return ByteString.copyFrom(digest.digest());
    }
}

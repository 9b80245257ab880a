package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** Gives the fuzzer access to {@link SegmentFile}, and writes the checksums that it could not guess. */
public final class SegmentFuzzTarget {
    private static final byte[] ENTRY_OF_TERM_7 = {2, 0x08, 7};

    private SegmentFuzzTarget() {}

    /** The first byte says how many valid entries precede the rest; with none, the rest is the whole file. */
    public static void read(byte[] input) {
        if (input.length == 0) {
            return;
        }
        int entries = input[0] & 3;
        ByteBuffer file = ByteBuffer.allocate(input.length + 64);
        CRC32C checksum = new CRC32C();
        checksum.update(ENTRY_OF_TERM_7);
        if (entries > 0) {
            file.put("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        }
        for (int i = 0; i < entries; i++) {
            file.put(ENTRY_OF_TERM_7).putInt((int) checksum.getValue());
        }
        SegmentFile segment =
                new SegmentFile(file.put(input, 1, input.length - 1).flip());

        assertThat(segment.entries()).isGreaterThanOrEqualTo(entries);
        if (!segment.isUnfinished() && segment.hasHeader() && !segment.endsClean() && segment.endsTorn()) {
            SegmentFile truncated = new SegmentFile(file.slice(0, segment.end()));
            assertThat(truncated.entries()).isEqualTo(segment.entries());
        }
    }
}

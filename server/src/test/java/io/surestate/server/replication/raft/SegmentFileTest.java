package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentFileTest {
    /** At both ends of the tail, and on both sides of a boundary between the blocks that are compared. */
    @ParameterizedTest
    @ValueSource(ints = {8, 16_391, 16_392, 39_999})
    void findsOneStrayByteBehindTheEntries(int offset) {
        ByteBuffer file = ByteBuffer.allocateDirect(40_000).put(0, "RaftLog1".getBytes(StandardCharsets.US_ASCII));
        assertThat(new SegmentFile(file).endsClean()).isTrue();

        assertThat(new SegmentFile(file.put(offset, (byte) 1)).endsClean()).isFalse();
    }
}

package io.surestate.server.subsystem.node.relay;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.server.error.Refused;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RelayedStreamsTest {
    private final RelayedStreams<String> streams = new RelayedStreams<>("streams", 100);
    private int ids;

    private void open(String principal, String node, RelayedStreams.Kind kind, int count) {
        for (int i = 0; i < count; i++) {
            streams.add("s" + ids++, "stream", principal, node, kind);
        }
    }

    @ParameterizedTest
    @CsvSource({"COMMAND, 16", "FORWARD, 64", "OUTPUT, 64", "FETCH, 8"})
    void theLimitOfANodeRefusesOnlyThePrincipalThatReachesIt(RelayedStreams.Kind kind, int limit) {
        open("loop", "n1", kind, limit);

        assertThatThrownBy(() -> open("loop", "n1", kind, 1)).hasMessageContaining(limit + " (expected: fewer");
        open("loop", "n2", kind, 1);
        streams.remove("s0");
        streams.remove("s0");
        open("loop", "n1", kind, 1);
        open("ada", "n1", kind, 1);
        assertThatThrownBy(() -> open("loop", "n1", kind, 1)).isInstanceOf(Refused.class);
    }

    @Test
    void theLimitOfTheLeaderRefusesOnlyThePrincipalThatReachesIt() {
        IntStream.range(0, 100).forEach(node -> open("loop", "n" + node, RelayedStreams.Kind.OUTPUT, 1));

        assertThatThrownBy(() -> open("loop", "n0", RelayedStreams.Kind.OUTPUT, 1))
                .hasMessageContaining("streams: 100");
        open("ada", "n0", RelayedStreams.Kind.OUTPUT, 1);
    }
}

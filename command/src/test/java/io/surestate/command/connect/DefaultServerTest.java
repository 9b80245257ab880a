package io.surestate.command.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.client.Endpoint;
import io.surestate.command.Caller;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DefaultServerTest {
    @Test
    void aDefaultAddressThatRefusesIsWaitedForUnlessTheCommandWasTypedAtAPrompt() throws IOException {
        List<String> advice = new ArrayList<>();
        Endpoint unused;
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            unused = Endpoint.parse("127.0.0.1:" + server.getLocalPort());
            DefaultServer.check(unused, inForegroundGroup(70), advice::add);
        }
        assertThatThrownBy(() -> DefaultServer.check(unused, inForegroundGroup(70), advice::add))
                .hasMessageContaining("no cluster is configured");
        assertThat(advice).isEmpty();

        DefaultServer.check(unused, inForegroundGroup(7), advice::add);
        DefaultServer.check(unused, inForegroundGroup(-1), advice::add);
        assertThat(advice).hasSize(2).allMatch(text -> text.contains("no cluster is configured"));
    }

    /** The caller is process 70. */
    private static Caller inForegroundGroup(int group) {
        return new Caller() {
            @Override
            public byte[] read(Path file, int bytesMax) {
                return ("70 (a) b) S 7 70 7 34816 " + group + " 0").getBytes(StandardCharsets.US_ASCII);
            }
        };
    }
}

package io.surestate.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.core.AgentLink;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.ServerMessage;
import io.surestate.client.ClusterClient;
import io.surestate.client.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class GrpcAgentLinkTest {
    private static final AgentLink.Events IGNORED = new AgentLink.Events() {
        @Override
        public void message(long stream, ServerMessage message, long nowMillis) {}

        @Override
        public void closed(long stream, ErrorDetail why, long nowMillis) {}
    };

    @Test
    void outputFollowsTheControlStreamAndNotTheFailoverOfADownload() throws IOException {
        try (ServerSocket one = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket two = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Endpoint first = Endpoint.parse("127.0.0.1:" + one.getLocalPort());
            Endpoint second = Endpoint.parse("127.0.0.1:" + two.getLocalPort());
            try (ClusterClient client = new ClusterClient(List.of(first, second), new Random(1))) {
                GrpcAgentLink link = new GrpcAgentLink(client, work -> {}, () -> 0);
                link.open(1, IGNORED);

                client.endpoints().failed(first);
                assertThat(link.channel()).isSameAs(client.channel(first));

                link.open(2, IGNORED);
                assertThat(link.channel()).isSameAs(client.channel(second));
            }
        }
    }
}

package io.surestate.testkit.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.JvmCluster;
import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A proxy that the JVM is given for an OIDC provider does not come between servers. */
@Tag("http")
class DirectPeersTest {
    @Test
    void neitherRaftNorForwardedCallsAskForAProxy(@TempDir Path directory) {
        ClusterLayout layout = ClusterLayout.of(directory, 3);
        List<String> requested = new CopyOnWriteArrayList<>();
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI target) {
                // gRPC asks for https; the socket of a direct connection asks for SOCKS.
                if (target.getScheme().equals("https")) {
                    requested.add(target.getAuthority());
                }
                return List.of(Proxy.NO_PROXY);
            }

            @Override
            public void connectFailed(URI target, SocketAddress proxy, IOException failure) {}
        });
        try (JvmCluster cluster = JvmCluster.start(layout)) {
            await().atMost(Http.PATIENCE).until(() -> cluster.leader().isPresent());
            for (int server = 0; server < layout.size(); server++) {
                Http http = new Http(layout, server, "");
                String name = "j" + server;
                await().atMost(Http.PATIENCE)
                        .until(() -> http.post(
                                                "/v1/jobs",
                                                "{'name': '" + name + "', 'command': 'true'}",
                                                "Idempotency-Key",
                                                name)
                                        .status()
                                == 201);
            }
        } finally {
            ProxySelector.setDefault(before);
        }
        layout.servers().forEach(server -> assertThat(requested).doesNotContain(server.peer(), server.client()));
    }
}

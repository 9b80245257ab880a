package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.JvmCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls of webhooks while three real servers stop and start. */
@Tag("replication")
class WebhookFailoverTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    private final List<String> postponed = new CopyOnWriteArrayList<>();
    private final List<String> accepted = new CopyOnWriteArrayList<>();
    private volatile boolean busy;

    @TempDir
    private Path root;

    @Test
    void aPendingCallOutlivesItsLeaderAndARestartAndADeliveredOneIsNotRepeated() throws IOException {
        HttpServer receiver = startReceiver();
        String hook = "http://127.0.0.1:" + receiver.getAddress().getPort();
        ClusterLayout layout = ClusterLayout.of(root, 3);
        Files.writeString(layout.webhooksFile(), "allow: ['" + hook + "']");
        String addresses = layout.endpoints().stream().map(Object::toString).collect(Collectors.joining(","));
        InProcessSsctl ssctl = new InProcessSsctl(root, Map.of("SSCTL_SERVER", addresses));
        try (JvmCluster servers = JvmCluster.start(layout);
                Api api = Api.of(layout)) {
            await().atMost(SOON).ignoreExceptions().until(() -> api.status().hasMeta());
            cancelJob(ssctl, "early", hook);
            await().atMost(SOON).until(() -> isOutboxEmpty(ssctl));

            busy = true;
            cancelJob(ssctl, "late", hook);
            await().atMost(SOON).until(() -> postponed.size() == 1);
            assertThat(ssctl.succeed("get deliveries")).contains("delivery");
            assertThat(ssctl.succeed("get -o yaml")).doesNotContain("delivery");
            int leader = await().atMost(SOON)
                    .until(servers::leader, Optional::isPresent)
                    .orElseThrow();
            servers.stop(leader);
            await().atMost(SOON).until(() -> postponed.size() > 1);

            IntStream.range(0, 3).filter(server -> server != leader).forEach(servers::stop);
            busy = false;
            IntStream.range(0, 3).forEach(servers::restart);
            await().atMost(SOON).until(() -> accepted.contains("late") && isOutboxEmpty(ssctl));
            assertThat(accepted).containsExactly("early", "late");
            assertThat(postponed).containsOnly("late");
        } finally {
            receiver.stop(0);
        }
    }

    private static boolean isOutboxEmpty(InProcessSsctl ssctl) {
        return !ssctl.succeed("get deliveries").contains("delivery");
    }

    private static void cancelJob(InProcessSsctl ssctl, String name, String hook) {
        ssctl.succeed("job run --hold --name " + name + " --notify " + hook + " -- true");
        ssctl.succeed("job cancel " + name);
    }

    private HttpServer startReceiver() throws IOException {
        HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", call -> {
            boolean refuses = busy;
            (refuses ? postponed : accepted)
                    .add(new ObjectMapper()
                            .readTree(call.getRequestBody())
                            .path("job")
                            .asText());
            call.getResponseHeaders().add("Retry-After", "1800");
            call.sendResponseHeaders(refuses ? 503 : 204, -1);
            call.close();
        });
        receiver.start();
        return receiver;
    }
}

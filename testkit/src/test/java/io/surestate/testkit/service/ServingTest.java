package io.surestate.testkit.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.GetResourceRequest;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.RolloutState;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.client.Endpoint;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.Frameworks;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The example in {@code conf/examples/services} on three secured servers and three agents, with the real llama.cpp behind the real Traefik. */
@Tag("services")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ServingTest {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String PATH = "/default/chat/v1/completions";
    private static final Path PYTHON = Path.of("/usr/bin/python3");
    private static final int NODES = 3;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void noRequestFailsWhileTheServiceAndItsClusterChange() throws IOException, InterruptedException {
        Path bin = Frameworks.bin("services");
        assumeTrue(Files.isExecutable(PYTHON), PYTHON + " is missing");
        Files.createSymbolicLink(directory.resolve("tools"), bin.getParent());
        writeModel(1);
        writeModel(2);
        ClusterLayout layout = ClusterLayout.of(directory, 3)
                .withDefaultTiming()
                .secured(new AuthConfig(null, null, null, null, null, false));
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            startAgents(cluster, api);
            Chat chat = new Chat(layout, api);
            chat.apply("tiny-1.gguf");
            chat.awaitSettled("tiny-1.gguf", 2);
            String token = chat.ssctl
                    .succeed("--timeout 2m token create traefik --role router")
                    .strip();
            try (Traefik traefik = new Traefik(bin.resolve("traefik"), layout, token)) {
                awaitRoute(traefik);
                changeUnderLoad(cluster, api, chat, traefik);
            }
        }
    }

    private static void changeUnderLoad(ProcessCluster cluster, Api api, Chat chat, Traefik traefik)
            throws IOException {
        try (Completions steady = new Completions(traefik.uri(PATH), 2, 300)) {
            assertServed("the start", steady, "tiny-1.gguf");

            chat.apply("tiny-2.gguf");
            chat.awaitSettled("tiny-2.gguf", 2);
            assertServed("a rollout", steady, "tiny-2.gguf");

            chat.apply("missing.gguf");
            await().atMost(SOON).until(() -> chat.status().getRollout() == RolloutState.ROLLOUT_STATE_FAILED);
            chat.ssctl.succeed("--timeout 2m service rollout chat --undo");
            chat.awaitSettled("tiny-2.gguf", 2);
            assertServed("a failed rollout", steady, "tiny-2.gguf");

            chat.drainAReplica();
            chat.awaitSettled("tiny-2.gguf", 2);
            assertServed("a drain", steady, "tiny-2.gguf");

            chat.apply("tiny-1.gguf");
            await().atMost(SOON).until(() -> chat.status().getReplicasCount() > 2);
            cluster.killServer(Integer.parseInt(api.status().getLeaderId().substring(1)) - 1);
            chat.awaitSettled("tiny-1.gguf", 2);
            assertServed("a rollout whose leader was killed", steady, "tiny-1.gguf");

            scaleUpAndDown(chat, traefik);
            assertServed("scaling", steady, "tiny-1.gguf");
        }
    }

    /** Two replicas process four requests at most, so only the deferred ones can take the load above twice the target. */
    private static void scaleUpAndDown(Chat chat, Traefik traefik) {
        Completions burst = new Completions(traefik.uri(PATH), 16, 1_000);
        try (burst) {
            chat.awaitSettled("tiny-1.gguf", 3);
        }
        assertThat(burst.failures()).isEmpty();
        chat.awaitSettled("tiny-1.gguf", 2);
    }

    private void writeModel(int seed) throws IOException, InterruptedException {
        Process python = new ProcessBuilder(
                        PYTHON.toString(),
                        Examples.file("tiny-model.py").toString(),
                        directory.resolve("tiny-" + seed + ".gguf").toString(),
                        Integer.toString(seed))
                .redirectErrorStream(true)
                .start();
        String output = new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(python.waitFor()).as(output).isZero();
    }

    private static void startAgents(ProcessCluster cluster, Api api) {
        for (int node = 0; node < NODES; node++) {
            int first = 21_000 + 200 * node;
            cluster.addAgentConfig("n" + node, "address: 127.0.0.1\nmasterPorts: " + first + "-" + (first + 199));
            cluster.startAgent("n" + node, "0", "1Gi");
        }
        await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == NODES);
    }

    private static void awaitRoute(Traefik traefik) {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpRequest health =
                HttpRequest.newBuilder(traefik.uri("/default/chat/health")).build();
        await().atMost(SOON)
                .ignoreExceptions()
                .until(() -> http.send(health, HttpResponse.BodyHandlers.discarding())
                                .statusCode()
                        == 200);
    }

    private static void assertServed(String event, Completions steady, String model) {
        int before = steady.answers(model);
        await().atMost(SOON)
                .until(() -> steady.answers(model) >= before + 10
                        || !steady.failures().isEmpty());
        assertThat(steady.failures()).as("failed requests after %s", event).isEmpty();
    }

    static InProcessSsctl admin(ClusterLayout layout) {
        String servers = layout.endpoints().stream().map(Endpoint::toString).collect(Collectors.joining(","));
        TlsFiles admin = layout.pki().issue("CN=admin,O=admin", TestPki.valid());
        return new InProcessSsctl(
                layout.directory(),
                Map.of(
                        "SSCTL_SERVER",
                        servers,
                        "SSCTL_CA",
                        layout.pki().ca().toString(),
                        "SSCTL_CERT",
                        String.valueOf(admin.cert()),
                        "SSCTL_KEY",
                        String.valueOf(admin.key())));
    }

    /** The service as its user sees it. */
    private final class Chat {
        private final Api api;
        private final InProcessSsctl ssctl;

        Chat(ClusterLayout layout, Api api) {
            this.api = api;
            this.ssctl = admin(layout);
        }

        void apply(String model) throws IOException {
            ssctl.succeed("--timeout 2m apply -f "
                    + Examples.copy(
                            "chat.yaml",
                            directory,
                            Map.of("/tmp/serving", directory.toString(), "tiny-1.gguf", model)));
        }

        ServiceStatus status() {
            return api.client()
                    .call(
                            ConfigurationGrpc.getGetResourceMethod(),
                            GetResourceRequest.newBuilder()
                                    .setKind("service")
                                    .setName("chat")
                                    .build(),
                            SOON)
                    .getResource()
                    .getService()
                    .getStatus();
        }

        /** Until these replicas are ready, and the processes of all others have ended. */
        void awaitSettled(String model, int replicas) {
            await().atMost(SOON).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
                ServiceStatus status = status();
                assertThat(status.getRollout()).as("%s", status).isEqualTo(RolloutState.ROLLOUT_STATE_COMPLETE);
                assertThat(status.getReplicasList())
                        .hasSize(replicas)
                        .allMatch(replica -> replica.getState() == ReplicaState.REPLICA_STATE_READY);
                assertThat(api.jobs())
                        .hasSize(replicas)
                        .allMatch(job -> String.join(
                                        " ", job.getSpec().getGroups(0).getCommandList())
                                .contains(model));
            });
        }

        void drainAReplica() {
            String node = status().getReplicas(0).getNode();
            api.drain(node, 0);
            await().atMost(SOON).until(() -> api.node(node).getUsage().getAllocations() == 0);
        }
    }
}

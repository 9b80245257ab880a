package io.surestate.testkit.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.client.Credentials;
import io.surestate.manifest.config.ConfigFile;
import io.surestate.server.config.ServerConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.tls.TlsFiles;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs processes on what {@code ssctl cluster init} wrote, and replaces their certificates under load. */
@Tag("security")
class CertificateRotationTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final List<String> SERVERS = List.of("s1", "s2", "s3");

    @TempDir
    private Path directory;

    private ProcessCluster cluster;
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong slowest = new AtomicLong();
    private volatile boolean stopping;

    @Test
    void replacesTheAuthorityWithoutAFailedRequest() throws Exception {
        ClusterLayout layout =
                ClusterLayout.of(directory, 3).with(ClusterLayout.Timing.ofLease(Duration.ofSeconds(20)));
        setUp("init --no-agents --host s1=localhost:1000 --host s2=localhost:2000 --host s3=localhost:3000");
        setUp("enrol n1");
        setUp("enrol ops --role admin");
        try (ProcessCluster started = ProcessCluster.of(layout);
                Api api = new Api(
                        layout.endpoints(),
                        Credentials.tls(
                                file("ca.pem"), file("clients/ops/client.pem"), file("clients/ops/client.key")));
                Api outdated = new Api(
                        List.of(layout.endpoint(0)),
                        Credentials.tls(
                                file("ca.pem"), copy("clients/ops/client.pem"), copy("clients/ops/client.key")))) {
            cluster = started;
            start(layout);
            await().atMost(PATIENCE).ignoreExceptions().until(() -> api.readyNodes() == 1);
            CompletableFuture<Void> load = CompletableFuture.runAsync(() -> load(api));
            try {
                rotate("start", load);
                rotate("reissue", load);
                assertThat(outdated.readyNodes()).isEqualTo(1);
                rotate("finish", load);

                assertThatThrownBy(outdated::readyNodes).hasMessageContainingAll("CN=ops", "unknown authority");
                ssctl("job run --timeout 1m --wait --cpu 100m --memory 16Mi --server " + layout.endpoint(1) + " --ca "
                        + file("ca.pem") + " --token-file " + file("admin.token") + " -- true");
                assertThat(cluster.logs())
                        .contains("closed after an authority was removed")
                        .doesNotContain("StackOverflowError");
            } finally {
                stopping = true;
            }
            load.join();
            System.out.println(answered + " requests, the slowest in " + slowest.get() / 1_000_000 + " ms");
        }
    }

    @Test
    void serversWaitForTheirAgentIfTheStepsOfARotationAreSkipped() throws Exception {
        ClusterLayout layout =
                ClusterLayout.of(directory, 3).with(ClusterLayout.Timing.ofLease(Duration.ofSeconds(20)));
        setUp("init --no-agents --host s1=localhost:1000 --host s2=localhost:2000 --host s3=localhost:3000");
        setUp("enrol n1");
        String connection =
                " --timeout 1m --server " + layout.endpoint(1) + " --token-file " + file("admin.token") + " --ca ";
        String job = "job run --wait --allow-future --cpu 100m --memory 16Mi" + connection;
        TestPki next = new TestPki(directory.resolve("next"));
        try (ProcessCluster started = ProcessCluster.of(layout)) {
            cluster = started;
            start(layout);
            awaitLog("n1", "Node n1 registered");
            ssctl(job + file("ca.pem") + " -- true");

            for (String server : SERVERS) {
                install(next.server(server, "localhost"), server, "server");
            }
            for (String server : SERVERS) {
                awaitLog(server, "the connections of most agents would fail");
            }
            assertThat(new InProcessSsctl(directory, Map.of())
                            .run("doctor" + connection + file("ca.pem"))
                            .out())
                    .contains("the certificate files of s1 are unusable");
            ssctl(job + file("ca.pem") + " -- true");

            install(next.agent("n1"), "n1", "agent");
            for (String server : SERVERS) {
                awaitLog(server, "TLS reloaded: " + TlsStore.ofClient(next.server(server, "localhost")) + "\n");
            }
            awaitLog("n1", "TLS reloaded: " + TlsStore.ofClient(next.agent("n1")) + "\n");
            ssctl(job + next.ca() + " -- true");
            assertThat(cluster.agentDirectory("n1").resolve("lib/ca.pem")).hasSameTextualContentAs(next.ca());
        }
    }

    @Test
    void aServerWaitsForItsAgentIfNewFilesArriveDuringAnElection() throws Exception {
        ClusterLayout layout =
                ClusterLayout.of(directory, 3).with(ClusterLayout.Timing.ofLease(Duration.ofMinutes(10)));
        setUp("init --no-agents --host s1=localhost:1000 --host s2=localhost:2000 --host s3=localhost:3000");
        setUp("enrol n1");
        try (ProcessCluster started = ProcessCluster.of(layout)) {
            cluster = started;
            start(layout);
            awaitLog("n1", "Node n1 registered");
            int follower = Files.readString(cluster.log("s1")).contains("Became leader") ? 1 : 0;
            String name = SERVERS.get(follower);
            ssctl("job run --wait --allow-future --cpu 100m --memory 16Mi --timeout 1m --server "
                    + layout.endpoint(follower) + " --token-file " + file("admin.token") + " --ca " + file("ca.pem")
                    + " -- true");
            cluster.killServer(1 - follower);
            cluster.killServer(2);

            TlsFiles next = new TestPki(directory.resolve("next")).server(name, "localhost");
            install(next, name, "server");

            awaitLog(name, "no agent has reported its certificates");
            // Without a leader no agent ever reports, and the new files may be what restores the quorum.
            awaitLog(name, "TLS reloaded: " + TlsStore.ofClient(next) + "\n");
        }
    }

    private void install(TlsFiles files, String host, String name) throws IOException {
        Path tls = file("hosts/" + host + "/tls");
        Files.write(tls.resolve("ca.pem"), Files.readAllBytes(files.ca()));
        Files.write(tls.resolve(name + ".pem"), Files.readAllBytes(files.cert()));
        Files.write(tls.resolve(name + ".key"), Files.readAllBytes(files.key()));
    }

    private void awaitLog(String process, String text) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(cluster.log(process)).content().contains(text));
    }

    /** The layout's free ports, with the generated {@code tls} and {@code auth} sections. */
    private void start(ClusterLayout layout) {
        for (int server = 0; server < layout.size(); server++) {
            Path config = file("hosts/" + SERVERS.get(server) + "/surestated.yaml");
            ServerConfig generated = ConfigFile.read(config, ServerConfig.class);
            String yaml = ConfigFile.write(layout.config(server)) + "tls:\n"
                    + ConfigFile.write(generated.tls().relativeTo(config)).indent(2) + "auth:\n"
                    + ConfigFile.write(generated.auth()).indent(2);
            cluster.startServer(ConfigFile.parse("merged", yaml, ServerConfig.class), "--bootstrap");
        }
        cluster.addAgentConfig(
                "n1",
                "tls: {ca: c/hosts/n1/tls/ca.pem, cert: c/hosts/n1/tls/agent.pem, key: c/hosts/n1/tls/agent.key}");
        cluster.addAgentConfig(
                "n1", "drivers: {isolateJobs: false, accounts: {admin: " + System.getProperty("user.name") + "}}");
        cluster.startAgent("n1", "0", "256Mi");
    }

    private void load(Api api) {
        while (!stopping) {
            Job.Builder job = Api.shellJob("load-" + answered.get(), 1, "true").toBuilder();
            job.getSpecBuilder().setScheduler("nobody");
            long start = System.nanoTime();
            api.client()
                    .call(
                            JobsGrpc.getSubmitJobMethod(),
                            SubmitJobRequest.newBuilder().setJob(job).build(),
                            Duration.ofSeconds(15));
            slowest.accumulateAndGet(System.nanoTime() - start, Math::max);
            answered.incrementAndGet();
        }
    }

    /** Waits until every process has the new files, and then for more requests. */
    private void rotate(String step, CompletableFuture<Void> load) {
        setUp("rotate-ca " + step);
        for (String name : List.of("s1", "s2", "s3", "n1")) {
            String own = "hosts/" + name + "/tls/" + (SERVERS.contains(name) ? "server" : "agent");
            TlsStore expected = TlsStore.ofClient(new TlsFiles(file("ca.pem"), file(own + ".pem"), file(own + ".key")));
            awaitLog(name, "TLS reloaded: " + expected + "\n");
        }
        long before = answered.get();
        await().atMost(PATIENCE).until(() -> load.isDone() || answered.get() > before + 100);
        load.getNow(null);
    }

    private Path file(String name) {
        return directory.resolve("c").resolve(name);
    }

    private Path copy(String name) throws IOException {
        return Files.copy(file(name), directory.resolve(file(name).getFileName()));
    }

    private void setUp(String words) {
        ssctl("cluster " + words + " --dir " + file(""));
    }

    private void ssctl(String words) {
        new InProcessSsctl(directory, Map.of()).succeed(words);
    }
}

package io.surestate.testkit.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.Frameworks;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Replicas of two tasks, whose server has several processes and streams long answers, behind the real Traefik. */
@Tag("services")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ModelServerTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    /** The shell stays the server's parent. The probe is so patient that only Traefik can notice a frozen replica. */
    private static final String SERVICE = """
            service:
              name: chat
              replicas: 2
              stopDelay: 1s
              readiness: {path: /health, failureThreshold: 100}
              rollout: {stableAfter: 1s, maxSurge: 2}
              template:
                ports: [http]
                stopGrace: 2m
                groups:
                  - {name: api, workingDir: HERE, command: [sh, -c, "python3 server.py; exit"]}
                  - {name: worker, workingDir: HERE, command: [sh, -c, "echo $$ > worker-$SURESTATE_PORT_HTTP; exec sleep 999"]}
            """;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void aStreamOutlivesItsReplicasStopAndAFrozenReplicaGetsNoRequests() throws IOException, InterruptedException {
        Path bin = Frameworks.bin("services");
        try (InputStream script = Objects.requireNonNull(getClass().getResourceAsStream("streaming_server.py"))) {
            Files.copy(script, directory.resolve("server.py"));
        }
        ClusterLayout layout = ClusterLayout.of(directory, 3)
                .withDefaultTiming()
                .secured(new AuthConfig(null, null, null, null, null, false));
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            cluster.addAgentConfig("n0", "address: 127.0.0.1\nmasterPorts: 21600-21799");
            cluster.startAgent("n0", "0", "16Gi");
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 1);
            InProcessSsctl ssctl = ServingTest.admin(layout);
            ssctl.succeed("--timeout 2m apply -f "
                    + Files.writeString(directory.resolve("chat.yaml"), SERVICE.replace("HERE", directory.toString())));
            ssctl.succeed("--timeout 2m service rollout chat");
            String token = ssctl.succeed("--timeout 2m token create traefik --role router")
                    .strip();
            try (Traefik traefik = new Traefik(bin.resolve("traefik"), layout, token)) {
                await().atMost(SOON)
                        .ignoreExceptions()
                        .until(() -> servers(traefik).size() == 2);
                freezeOne(traefik);
                restartWhileStreaming(ssctl, traefik);
                await().atMost(SOON).until(() -> api.jobs().size() == 2);
            }
            ssctl.succeed("--timeout 2m delete service chat");
            await().atMost(SOON).until(() -> api.jobs().isEmpty());
        }
    }

    private void restartWhileStreaming(InProcessSsctl ssctl, Traefik traefik) throws IOException, InterruptedException {
        List<ProcessHandle> workers = workers();
        try (Stream<String> answer = get(traefik, "generate", SOON).body()) {
            Iterator<String> lines = answer.iterator();
            Path draining = directory.resolve("draining-" + lines.next());
            ssctl.succeed("--timeout 2m service rollout chat --restart");
            await().atMost(SOON).until(() -> Files.exists(draining));
            // The idle replica ends as a whole, and the other keeps its worker.
            await().atMost(SOON).until(() -> workers.stream().anyMatch(worker -> !worker.isAlive()));
            assertThat(workers).filteredOn(ProcessHandle::isAlive).hasSize(1);
            Files.createFile(directory.resolve("finish"));

            List<String> rest = new ArrayList<>();
            lines.forEachRemaining(rest::add);
            assertThat(rest).containsOnly("token", "end").endsWith("end");
        }
    }

    private List<ProcessHandle> workers() throws IOException {
        List<ProcessHandle> workers = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(path -> path.getFileName().toString().startsWith("worker-"))
                    .toList()) {
                workers.add(
                        ProcessHandle.of(Long.parseLong(Files.readString(file).strip()))
                                .orElseThrow());
            }
        }
        return workers;
    }

    private void freezeOne(Traefik traefik) throws IOException, InterruptedException {
        List<String> both = servers(traefik);
        signal("-STOP", both.get(0));
        try {
            await().atMost(SOON).ignoreExceptions().until(() -> servers(traefik).equals(both.subList(1, 2)));
        } finally {
            signal("-CONT", both.get(0));
        }
    }

    private static void signal(String signal, String pid) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill " + signal + " " + pid)
                        .start()
                        .waitFor())
                .isZero();
    }

    /** Returns the PIDs of the servers that answer six requests in a row. */
    private List<String> servers(Traefik traefik) throws IOException, InterruptedException {
        List<String> pids = new ArrayList<>();
        for (int request = 0; request < 6; request++) {
            HttpResponse<Stream<String>> response = get(traefik, "who", Duration.ofSeconds(5));
            String pid = response.body().collect(Collectors.joining());
            if (response.statusCode() != 200) {
                throw new IOException("status " + response.statusCode());
            }
            pids.add(pid);
        }
        return pids.stream().distinct().toList();
    }

    private HttpResponse<Stream<String>> get(Traefik traefik, String path, Duration timeout)
            throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(traefik.uri("/default/chat/" + path))
                        .timeout(timeout)
                        .build(),
                HttpResponse.BodyHandlers.ofLines());
    }
}

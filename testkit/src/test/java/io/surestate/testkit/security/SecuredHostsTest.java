package io.surestate.testkit.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestHosts;
import io.surestate.testkit.cluster.WallClock;
import io.surestate.tls.TlsContexts;
import io.surestate.tls.TlsStore;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Three servers and two agents on network hosts of their own, from the files of {@code ssctl cluster init}. */
@Tag("security")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecuredHostsTest {
    /** How long all clocks stay wrong. */
    private static final Duration WRONG_CLOCK = Duration.ofSeconds(Integer.getInteger("wrongClock.seconds", 5));

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final List<String> NAMES = List.of("s1", "s2", "s3", "n1", "n2");
    private static final List<String> SERVERS = NAMES.subList(0, 3);
    private static final int TWO_YEARS = 731;
    private static final String RUN = "job run --timeout 1m --cpu 100m --memory 32Mi ";

    @TempDir
    static Path directory;

    private Optional<TestHosts> hosts = Optional.empty();
    private ProcessCluster cluster;
    private InProcessSsctl admin;
    private InProcessSsctl byToken;
    private InProcessSsctl byCertificate;

    private final Map<String, WallClock> clocks = new HashMap<>();
    private Path clockLibrary;

    @BeforeAll
    void start() throws Exception {
        assumeTrue(TestHosts.missing().isEmpty(), () -> TestHosts.missing().orElseThrow());
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/cc")), "no C compiler here");
        clockLibrary = WallClock.compile(directory);
        exec("chmod", "755", directory.toString());
        cluster = ProcessCluster.of(ClusterLayout.of(directory, 3));
        hosts = Optional.of(TestHosts.open(NAMES.size()));
        admin = new InProcessSsctl(directory, Map.of("SSCTL_CONFIG", directory + "/c/ssctl.yaml"));
        // One year, so that the wrong clock takes every certificate for expired.
        String options = " --valid-for 365d --dir " + directory + "/c";
        admin.succeed(
                "cluster init --no-agents --host %s --host %s --host %s".formatted(spec("s1"), spec("s2"), spec("s3"))
                        + options);
        for (String target : List.of(spec("n1"), spec("n2"), "alice --tenant vision")) {
            admin.succeed("cluster enrol " + target + options);
        }
        for (String name : NAMES) {
            installAndStart(name);
        }
        awaitHealthy();
        String token = admin.succeed("token create alice --tenant vision");
        byToken = new InProcessSsctl(
                directory, Map.of("SSCTL_CONFIG", directory + "/c/ssctl.yaml", "SSCTL_TOKEN", token));
        byCertificate =
                new InProcessSsctl(directory, Map.of("SSCTL_CONFIG", directory + "/c/clients/alice/ssctl.yaml"));
    }

    @AfterAll
    void stop() {
        hosts.ifPresent(open -> {
            try (open) {
                cluster.close();
            }
        });
    }

    @Test
    void anAnonymousClientCanDoNothingOnAnyPort() throws Exception {
        InProcessSsctl stranger = new InProcessSsctl(directory, Map.of());
        Path ca = directory.resolve("c/ca.pem");
        HttpClient http = HttpClient.newBuilder()
                .sslContext(TlsContexts.trustingServers(TlsStore.trusting(ca), failure -> {}))
                .build();
        for (String server : SERVERS) {
            String address = host(server).address();
            for (String command : List.of("status", "job list", "job run -- true")) {
                String plain = "--server " + address + ":%d " + command;
                String tls = "--ca " + ca + " " + plain;
                assertThat(stranger.run(plain.formatted(7300)).err()).contains("requires TLS");
                assertThat(stranger.run(plain.formatted(7301)).err()).contains("requires TLS");
                assertThat(stranger.run(tls.formatted(7300)).err()).contains("credentials: absent");
                assertThat(stranger.run(tls.formatted(7301)).err()).contains("requires a certificate");
            }
            for (String path : List.of("/", "/metrics", "/metrics/nodes", "/healthz", "/readyz")) {
                assertThat(get(http, "https://" + address + ":7302" + path))
                        .as(path)
                        .isEqualTo(401);
                assertThat(get(http, "http://" + address + ":7302" + path))
                        .as(path)
                        .isEqualTo(400);
            }
        }
    }

    @Test
    void aClockTwoYearsAheadLocksNobodyOutForGood() throws Exception {
        byToken.succeed(RUN + "--name steady -- sleep 86417");
        ProcessHandle task = await().atMost(PATIENCE)
                .until(SecuredHostsTest::steadyTask, Optional::isPresent)
                .orElseThrow();
        String leader = admin.succeed("status").replaceAll("(?s).*Leader: +(s\\d).*", "$1");

        setClock(leader, TWO_YEARS);
        assertThat(byToken.run("job list" + at(leader)).err()).contains("expired at");
        assertThat(byCertificate.run("job list" + at(leader)).err()).contains("correct clocks", "CN=alice");
        for (String name : NAMES) {
            setClock(name, TWO_YEARS);
        }
        // A server that restarts now completes no handshake with the others.
        String follower = leader.equals("s1") ? "s2" : "s1";
        cluster.killServer(SERVERS.indexOf(follower));
        cluster.startServerFrom(config(follower), host(follower), follower);
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(cluster.log(follower)).content().containsPattern("TLS connection .* expired at"));
        await().during(WRONG_CLOCK).atMost(WRONG_CLOCK.plus(PATIENCE)).until(task::isAlive);
        for (String name : NAMES) {
            setClock(name, 0);
        }

        long corrected = System.nanoTime();
        awaitHealthy();
        System.out.println(
                "healthy " + Duration.ofNanos(System.nanoTime() - corrected) + " after the clocks were corrected");
        for (String server : SERVERS) {
            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(byToken.succeed("job list" + at(server))).containsPattern("steady .*RUNNING");
                assertThat(byCertificate.succeed("whoami" + at(server))).contains("alice");
            });
        }
        assertThat(byCertificate.succeed(RUN + "--follow -- id -un")).contains("nobody");
        assertThat(task.isAlive()).isTrue();
    }

    private static Optional<ProcessHandle> steadyTask() {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").matches("\\S*sleep 86417"))
                .findFirst();
    }

    private void awaitHealthy() {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(admin.succeed("status"))
                        .contains("3 of 3 reachable", "2 ready")
                        .doesNotContain("Warning"));
    }

    /** Changes only the data directory and the account map. */
    private void installAndStart(String name) throws Exception {
        Path config = config(name);
        exec(
                "sh",
                directory + "/c/hosts/" + name + "/install.sh",
                "all",
                config.getParent().toString(),
                "root");
        Files.writeString(
                config,
                Files.readString(config)
                        .replace(
                                "/var/lib/surestate-agent",
                                cluster.agentDirectory(name).toString())
                        .replace(
                                "/var/backups/surestate",
                                directory.resolve("backups").toString())
                        .replace("/var/lib/surestate", directory.resolve(name).toString())
                        .replace("admin: nobody", "alice: nobody")
                        // A host of its own has no cgroups.
                        .replace("\ndrivers:", "\ndrivers:\n  controlGroups: 'OFF'"));
        clocks.put(name, new WallClock(clockLibrary, directory.resolve(name + ".clock")));
        cluster.useEnvironment(name, clocks.get(name).environment());
        if (SERVERS.contains(name)) {
            cluster.startServerFrom(config, host(name), name, "--bootstrap");
        } else {
            cluster.startAgentFrom(config, host(name), name);
        }
    }

    private void setClock(String name, int daysAhead) {
        clocks.get(name).shift(Duration.ofDays(daysAhead));
    }

    private static Path config(String name) {
        return directory
                .resolve("etc-" + name)
                .resolve(SERVERS.contains(name) ? "surestated.yaml" : "surestate-agent.yaml");
    }

    private static TestHosts.Host host(String name) {
        return new TestHosts.Host(NAMES.indexOf(name) + 1);
    }

    private static String spec(String name) {
        return name + "=" + host(name).address();
    }

    private static String at(String server) {
        return " --server " + host(server).address() + ":7300";
    }

    private static int get(HttpClient http, String url) throws Exception {
        return http.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static void exec(String... command) throws Exception {
        assertThat(new ProcessBuilder(command).start().waitFor())
                .as(String.join(" ", command))
                .isZero();
    }
}

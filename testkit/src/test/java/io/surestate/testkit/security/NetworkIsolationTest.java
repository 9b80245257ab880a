package io.surestate.testkit.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.Frameworks;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.Manual;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestHosts;
import io.surestate.testkit.cluster.UserShell;
import io.surestate.testkit.node.DistributedLaunchTest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real packets between jobs on two hosts. The rules are loaded only into the hosts' network namespaces. */
@Tag("security")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NetworkIsolationTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final List<String> JOBS = List.of("elastic", "boxed", "open");
    private static final List<String> NODES = List.of("n1", "n2");
    private static final String SINK =
            "table inet sink { chain input { type filter hook input priority -10; udp dport 5009 counter drop; }; }";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path root;

    private Optional<TestHosts> hosts = Optional.empty();
    private ProcessCluster cluster;
    private UserShell shell;
    private InProcessSsctl ssctl;
    private Path probes;

    @BeforeAll
    void start() throws IOException {
        Optional<String> missing = TestHosts.missing();
        assumeTrue(missing.isEmpty(), missing.orElse(""));
        assumeTrue(
                Stream.of("/usr/sbin/nft", "/usr/sbin/runc", "/usr/bin/python3")
                        .map(Path::of)
                        .allMatch(Files::exists),
                "needs nftables, runc and python3");
        hosts = Optional.of(TestHosts.open(2));
        ClusterLayout layout = ClusterLayout.of(root, 1, TestHosts.HERE).withLongLease();
        probes = Files.createDirectories(root.resolve("probes"));
        shell = new UserShell(layout);
        ssctl = new InProcessSsctl(
                root, Map.of("SSCTL_SERVER", layout.endpoint(0).toString()));
        cluster = ProcessCluster.start(layout);
        for (TestHosts.Host host : hosts.get().all()) {
            String node = "n" + host.number();
            host.addIpv6();
            cluster.useWrapper(node, host.withCgroups());
            cluster.addAgentConfig(node, "drivers: {images: ['%s'], mounts: [/usr, '%s']}".formatted(root, probes));
            cluster.startAgentOn(host, node, Integer.toString(host.number() - 1), "2Gi");
        }
        try (Api api = Api.of(layout)) {
            await().atMost(PATIENCE).ignoreExceptions().until(() -> api.readyNodes() == 2);
        }
    }

    @AfterAll
    void end() {
        if (cluster != null) {
            cluster.close();
        }
        hosts.ifPresent(TestHosts::close);
    }

    @Test
    void jobsReachOnlyThemselvesAndWhatTheyNameWhateverHappensToTheAgent() throws Exception {
        for (String script : List.of("probe.py", "reuse.py")) {
            try (InputStream text = NetworkIsolationTest.class.getResourceAsStream(script)) {
                Files.copy(text, probes.resolve(script));
            }
        }
        Path image = Files.createDirectories(root.resolve("image"));
        for (String name : List.of("bin", "lib", "lib64")) {
            Files.createSymbolicLink(image.resolve(name), Path.of("usr", name));
        }
        ssctl.succeed(
                "apply -f "
                        + Files.writeString(
                                root.resolve("tenants.yaml"),
                                "resources: [{tenant: {name: lab, network: {isolate: true, allow: ['10.78.0.2:5003']}}}, {tenant: {name: team, parent: lab}}]"));
        submit("default", "elastic", "minCount: 1, targetCount: 1, network: {isolate: true}");
        await().atMost(PATIENCE).until(() -> lines("ready").size() == 1);
        ssctl.succeed("job resize elastic --count 2");
        submit(
                "team",
                "boxed",
                "network: {isolate: false, allow: ['[fd78::1]:5003']}, image: '%s', mounts: [{source: /usr, readOnly: true}, {source: '%s'}]"
                        .formatted(image, probes));
        submit("default", "open", "network: HOST");
        await().atMost(PATIENCE).until(() -> lines("ready").size() == 6);

        checkMatrix(1);
        for (String job : List.of("job exec elastic", "--tenant team job exec boxed")) {
            String connect =
                    job + " -- /usr/bin/python3 -c print(__import__('socket').socket().connect_ex(('10.78.0.1',%d)))";
            assertThat(ssctl.succeed(connect.formatted(job.endsWith("boxed") ? 5002 : 5001)))
                    .isEqualTo("0\n");
            assertThat(ssctl.succeed(connect.formatted(5003))).as(job).isEqualTo("111\n");
        }
        checkUnansweredFlows();
        cluster.killAgent("n1");
        checkMatrix(2);
        cluster.restartAgent("n1");
        // As a firewall's reload does. Only the new agent can bring the rules back.
        hosts.orElseThrow().all().get(0).unblock();
        await().atMost(PATIENCE).until(() -> rules(1).contains("10.78.0.2 . "));
        checkMatrix(3);

        cluster.killAgent("n2");
        JOBS.forEach(job -> ssctl.succeed((job.equals("boxed") ? "--tenant team " : "") + "job cancel " + job));
        cluster.restartAgent("n2");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(rules(1) + rules(2)).isEmpty());
    }

    private void submit(String tenant, String name, String more) throws IOException {
        String job = """
                {name: %s, count: 2, resources: {cpu: 300m, memory: 128Mi}, %s,
                 command: [/usr/bin/python3, '%3$s/probe.py', '%3$s', elastic=5001, boxed=5002, open=5003]}
                """.formatted(name, more, probes);
        ssctl.succeed("--tenant " + tenant + " job submit --spread node -f "
                + Files.writeString(root.resolve(name + ".yaml"), job));
    }

    private void checkMatrix(int round) throws IOException {
        Set<String> expected = new TreeSet<>();
        List<String> tasks = JOBS.stream()
                .flatMap(job -> NODES.stream().map(node -> job + "@" + node))
                .toList();
        for (String from : tasks) {
            for (String to : tasks) {
                for (String way : List.of("tcp v4", "tcp v6", "udp v4", "udp v6")) {
                    boolean named = from.startsWith("boxed") && to.equals(way.endsWith("v4") ? "open@n2" : "open@n1");
                    if (named || to.startsWith(from.substring(0, from.indexOf('@')))) {
                        expected.add(from + " " + way + " " + to);
                        expected.add(from + " " + way + " " + to + " answered");
                    }
                }
            }
        }
        Files.createFile(probes.resolve("round-" + round));
        await().atMost(PATIENCE).until(() -> lines("sent-" + round).size() == tasks.size());
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(lines("seen-" + round))
                        .as("round " + round)
                        .containsExactlyInAnyOrderElementsOf(expected));
    }

    /** A flow keeps the source port that its first packet got, so whoever took it over would pass for its first sender. */
    private void checkUnansweredFlows() throws Exception {
        String reuse = "/usr/bin/python3 " + probes.resolve("reuse.py") + " ";
        String host = ssctl.succeed("job exec elastic -- printenv SURESTATE_NODE")
                .strip()
                .substring(1);
        String onHost = "ip netns exec surestate-" + host + " " + reuse;
        String inJob = "job exec elastic -- " + reuse;
        for (int each = 1; each <= NODES.size(); each++) {
            shell.run("ip netns exec surestate-" + each + " /usr/sbin/nft '" + SINK + "'");
        }

        shell.run(onHost + 30_000);
        int arrived = arrivals();
        assertThat(arrived).isEqualTo(2);
        ssctl.succeed(inJob + 30_000);
        assertThat(arrivals()).as("a job takes over flows of its node").isEqualTo(arrived);

        ssctl.succeed(inJob + 30_001);
        int withOwn = arrivals();
        assertThat(withOwn).isEqualTo(arrived + 2);
        shell.run(onHost + 30_001);
        assertThat(arrivals()).as("a node takes over flows of a job").isEqualTo(withOwn);

        for (int each = 1; each <= NODES.size(); each++) {
            shell.run("ip netns exec surestate-" + each + " /usr/sbin/nft delete table inet sink");
        }
    }

    private int arrivals() throws Exception {
        return Pattern.compile("5009 counter packets (\\d+)")
                .matcher(rules(1) + rules(2))
                .results()
                .mapToInt(counter -> Integer.parseInt(counter.group(1)))
                .sum();
    }

    private Set<String> lines(String file) throws IOException {
        return new TreeSet<>(Files.exists(probes.resolve(file)) ? Files.readAllLines(probes.resolve(file)) : List.of());
    }

    private String rules(int host) throws Exception {
        return shell.run("ip netns exec surestate-" + host + " /usr/sbin/nft list ruleset")
                .output();
    }

    @Test
    void badPoliciesAreRefused() {
        assertThat(ssctl.run("job run --allow 10.0.0.1 -- true").err()).contains("with network.isolate");
        assertThat(ssctl.run("job run --isolate --allow 10.0.0.0/33 -- true").err())
                .contains("network.allow", "subnet");
    }

    @Test
    void pyTorchExampleOfTheManualRuns() throws Exception {
        Files.writeString(root.resolve("train.py"), Manual.file("train.py"));
        String command = Manual.command("train").replace("--gpus 1", "--isolate");
        assertThat(shell.run(Frameworks.bin("python"), command).results())
                .hasSize(4)
                .containsOnly("6");
    }

    @ParameterizedTest
    @ValueSource(strings = {"openmpi", "mpich"})
    void mpiExampleOfTheManualRuns(String mpi) throws Exception {
        // Two ranks share the one core of each node.
        String command = Manual.command("solve")
                .replace("--name solve", "--isolate --name " + mpi)
                .replace("surestate-mpirun", "surestate-mpirun --bind-to none");
        assertThat(shell.run(DistributedLaunchTest.prepareSolver(root, mpi), command)
                        .results())
                .containsExactlyInAnyOrder("6 n1", "6 n1", "6 n2", "6 n2");
    }
}

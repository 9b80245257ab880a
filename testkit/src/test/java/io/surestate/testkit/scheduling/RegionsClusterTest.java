package io.surestate.testkit.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.Tokens;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.CuttableRelay;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestHosts;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three secured clusters on network hosts of their own, each with its own authority, a delayed link and a real agent. */
@Tag("regions")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class RegionsClusterTest {
    private static final String RUN = "job run --cpu 1 --memory 64Mi ";

    @TempDir
    private static Path root;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private Site east;
    private Site west;
    private Site north;

    private record Site(
            String name, TestHosts.Host host, ClusterLayout layout, ProcessCluster cluster, CuttableRelay link) {
        InProcessSsctl as(String subject) {
            TlsFiles files = layout.pki().issue(subject, TestPki.valid());
            return new InProcessSsctl(
                    root,
                    Map.of(
                            "SSCTL_SERVER", layout.endpoint(0).toString(),
                            "SSCTL_CA", files.ca().toString(),
                            "SSCTL_CERT", files.cert().toString(),
                            "SSCTL_KEY", files.key().toString()));
        }

        String admin(String line) {
            return as("CN=admin,O=admin").succeed("--timeout 60s " + line);
        }

        String alice(String line) {
            return as("CN=alice,OU=research,O=user").succeed("--timeout 60s " + line);
        }

        void apply(String yaml) {
            InProcessSsctl.Result result = as("CN=admin,O=admin").run("--timeout 60s apply -f -", yaml);
            assertThat(result.exitCode()).as(result.err()).isZero();
        }

        String asPeer(Site authority, Object address) throws IOException {
            return "region: {name: %s, addresses: ['%s'], tenants: {research: guests}, authority: \"%s\"}"
                    .formatted(
                            name,
                            address,
                            Files.readString(authority.layout.pki().ca()).replace("\n", "\\n"));
        }
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions();
    }

    private static void awaitOutput(Supplier<String> command, String pattern) {
        eventually().untilAsserted(() -> assertThat(command.get()).containsPattern(pattern));
    }

    @BeforeAll
    void start() throws IOException {
        assumeTrue(TestHosts.missing().isEmpty(), TestHosts.missing().orElse(""));
        TestHosts hosts = TestHosts.open(3);
        open.push(hosts);
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxrwxrwx"));
        east = site("east", hosts.all().get(0), 5);
        west = site("west", hosts.all().get(1), 20);
        // Far enough that a busy machine cannot make it seem nearer than west.
        north = site("north", hosts.all().get(2), 150);
        for (Site site : List.of(east, west, north)) {
            awaitOutput(() -> site.admin("status"), "1 ready");
            site.apply("region: {name: " + site.name + ", local: true}");
            for (Site peer : List.of(east, west, north)) {
                if (!peer.equals(site)) {
                    site.apply(peer.asPeer(peer, peer.link.endpoint()));
                }
            }
        }
    }

    private Site site(String name, TestHosts.Host host, int delayMillis) {
        ClusterLayout layout = ClusterLayout.of(root.resolve(name), 1, host.address())
                .with(ClusterLayout.Timing.ofLease(Duration.ofMinutes(2)))
                .secured(AuthConfig.withBootstrapToken(Tokens.generate()));
        ProcessCluster cluster = ProcessCluster.of(layout);
        open.push(cluster);
        cluster.useHost("s1", host);
        cluster.bootstrapServer(0);
        cluster.addAgentConfig(
                name, "drivers: {isolateJobs: false, tenantAccounts: {guests: nobody, research: nobody}}");
        cluster.startAgent(name, "0", "1Gi");
        CuttableRelay link = new CuttableRelay(layout.endpoint(0), TestHosts.HERE, Duration.ofMillis(delayMillis));
        open.push(link);
        return new Site(name, host, layout, cluster, link);
    }

    @BeforeEach
    void allAreReachable() {
        awaitOutput(() -> east.admin("status"), "(?s)east.* local.*north.* reachable.*west.* reachable");
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    /** A script that notes each of its starts, and ends once its gate exists. */
    private static String script(String name) throws IOException {
        return " -- sh " + Files.writeString(root.resolve(name + ".sh"), """
                echo "$SURESTATE_NODE" | tee -a %s/%s.starts
                until [ -e %1$s/%2$s.gate ]; do sleep 0.2; done
                """.formatted(root, name));
    }

    private static void release(String name) throws IOException {
        Files.createFile(root.resolve(name + ".gate"));
    }

    @Test
    @Order(1)
    void theBestRegionRunsTheJobAndTheOriginShowsAndCancelsIt() throws IOException {
        east.alice(RUN + "--name far --regions west,north" + script("far"));
        awaitOutput(() -> east.alice("job logs far"), "west");
        awaitOutput(() -> east.alice("job get far"), "(?s)RUNNING.*Region: +west, as job .*main/0 +1 +RUNNING +west");
        assertThat(east.alice("job explain far")).containsPattern("(?s)west .*chosen.*north .* \\d{3}ms");
        assertThat(west.admin("job get far.east --tenant guests")).contains("region:east:alice", "region east");
        assertThat(east.as("CN=bob,OU=other,O=user")
                        .run("job logs far --tenant research")
                        .err())
                .contains("PERMISSION_DENIED");
        assertThat(east.as("CN=alice,OU=research,O=user")
                        .run("job resize far --count 1")
                        .err())
                .contains("--region west");
        assertThat(east.as("CN=alice,OU=research,O=user").run("job top far").err())
                .contains("--region west");
        TlsFiles there = west.layout.pki().issue("CN=admin,O=admin", TestPki.valid());
        assertThat(east.admin("job list --region west --cert " + there.cert() + " --key " + there.key()))
                .contains("far.east");
        assertThat(east.as("CN=admin,O=admin").run("job list --region west").err())
                .contains("no credentials");

        east.alice("job cancel far");

        awaitOutput(() -> east.alice("job get far"), "Phase: +CANCELLED");
        assertThat(east.alice(RUN + "--follow --regions any --data north=1Ti -- printenv SURESTATE_NODE"))
                .contains("north");
        assertThat(east.alice(RUN + "--follow --regions west --array 7 -- printenv SURESTATE_ARRAY_INDEX"))
                .contains("7");
    }

    @Test
    @Order(1)
    void aPortalKeepsItsPeopleApartInAPeer() throws IOException {
        InProcessSsctl hub = east.as("CN=hub,OU=research,O=portal");
        hub.succeed("--on-behalf-of carol " + RUN + "--name hers --regions west" + script("hers"));

        awaitOutput(() -> hub.succeed("--on-behalf-of carol job logs hers"), "west");
        assertThat(west.admin("job get hers.east --tenant guests")).contains("region:east:portal:hub:carol");
        for (String command : List.of("job logs hers", "job cancel hers", "job requeue hers")) {
            assertThat(hub.run("--on-behalf-of dave " + command).err()).contains("PERMISSION_DENIED");
        }
        hub.succeed("--on-behalf-of carol job cancel hers");
        awaitOutput(() -> hub.succeed("job get hers"), "Phase: +CANCELLED");
    }

    @Test
    @Order(2)
    void aJobThatEndsInACutOffRegionAndLeavesItsHistoryRunsOnce() throws IOException {
        east.alice(RUN + "--name cut --regions west,north" + script("cut"));
        awaitOutput(() -> east.alice("job list"), "cut +alice +RUNNING@west");
        List.of(east, north)
                .forEach(peer -> west.host.block("output", peer.link.endpoint().port()));
        List.of(east, north)
                .forEach(peer -> peer.host.block("output", west.link.endpoint().port()));
        try {
            awaitOutput(() -> east.admin("region list"), "west .*unreachable since");
            release("cut");
            assertThat(west.alice(RUN + "--follow --regions any -- printenv SURESTATE_NODE"))
                    .contains("west");
            west.admin("cluster history --max-size 1Mi --details-first false");
            for (int filler = 0; filler < 50; filler++) {
                west.alice(RUN + "--name filler --hold --env FILL=" + "x".repeat(30_000) + " -- true");
                west.alice("job cancel filler");
            }
            eventually().until(() -> !west.admin("job list --all").contains("cut.east"));
            assertThat(east.alice("job get cut")).contains("RUNNING", "region west: ");
        } finally {
            List.of(east, west, north).forEach(site -> site.host.unblock());
        }

        east.alice("job wait cut");

        assertThat(root.resolve("cut.starts")).hasContent("west");
        awaitOutput(() -> west.admin("region list -o json"), "(?s)\"east\".*\"jobsReceived\" ?: 0.*north");
    }

    @Test
    @Order(3)
    void aJobThatWaitsIsWithdrawnWhenAnotherRegionFrees() throws IOException {
        west.alice(RUN + "--name short --time 1h" + script("short"));
        north.alice(RUN + "--name long --time 9h" + script("long"));
        eventually()
                .until(() -> Files.exists(root.resolve("short.starts")) && Files.exists(root.resolve("long.starts")));
        release("moved");
        east.alice(RUN + "--name moved --regions west,north" + script("moved"));
        awaitOutput(() -> east.alice("job get moved"), "Waits for: +in region west");

        release("long");

        east.alice("job wait moved");
        assertThat(root.resolve("moved.starts")).hasContent("north");
        assertThat(east.alice("job events moved")).contains("back from region west");
        release("short");
    }

    @Test
    @Order(4)
    void aRegionTrustsOnlyWhatItWasConfiguredTo() throws IOException {
        east.as("CN=bob,OU=other,O=user").succeed(RUN + "--name stranger --regions west -- true");
        awaitOutput(
                () -> east.admin("job explain stranger --tenant other"),
                "west .*tenant: .other. \\(expected: one of the tenants");
        assertThat(east.as("CN=op,O=operator")
                        .run("apply -f -", west.asPeer(north, west.link.endpoint()))
                        .err())
                .contains("an admin");

        west.apply(east.asPeer(north, east.link.endpoint()));
        awaitOutput(() -> east.admin("region list"), "west .*unreachable.*certificate of region east");
        awaitOutput(() -> west.admin("region list"), "east .*unreachable.*(authority|certificate)");
        west.apply(east.asPeer(east, east.link.endpoint()));

        east.apply(west.asPeer(north, north.link.endpoint()));
        awaitOutput(() -> east.admin("region list"), "west .*unreachable.*destination: .west.");
        east.apply(west.asPeer(west, west.link.endpoint()));
    }

    @Test
    @Order(5)
    void onlyAFenceTakesAJobFromARegionThatIsGone() throws IOException {
        east.alice(RUN + "--name orphan --regions west,north" + script("orphan"));
        eventually().until(() -> Files.exists(root.resolve("orphan.starts")));
        west.cluster.killNode("west");
        west.cluster.killServer(0);
        awaitOutput(() -> east.admin("region list"), "west .*unreachable");
        assertThat(east.as("CN=admin,O=admin").run("delete region west").err()).contains("has job orphan");
        release("orphan");

        assertThat(east.admin("region fence west --stopped --confirm west")).contains("1 job");

        east.alice("job wait orphan");
        assertThat(root.resolve("orphan.starts")).hasContent("west\nnorth");
    }
}

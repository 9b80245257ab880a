package io.surestate.testkit.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.Tokens;
import io.surestate.client.Endpoint;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.CuttableRelay;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.PlantedValues;
import io.surestate.testkit.cluster.ProcessCluster;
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
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two secured regions: east has no nodes, and the one node of west runs one of these jobs at a time. */
@Tag("regions")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class RemoteJobChangesTest {
    private static final String RESEARCH = "tenant: {name: research, limits: {maxPriority: 10}}";
    private static final String RUN = "job run --cpu 1 --memory 64Mi --time 1h ";

    @TempDir
    private static Path root;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private ClusterLayout westLayout;
    private ClusterLayout eastLayout;
    private CuttableRelay link;
    private InProcessSsctl east;
    private InProcessSsctl west;

    @BeforeAll
    void start() throws IOException {
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxrwxrwx"));
        eastLayout = layout("east");
        westLayout = layout("west");
        open.push(JvmCluster.start(eastLayout));
        ProcessCluster peer = ProcessCluster.withEmbeddedServers(westLayout);
        open.push(peer);
        String account = System.getProperty("user.name").replace("root", "nobody");
        peer.addAgentConfig("n1", "drivers: {isolateJobs: false, tenantAccounts: {guests: " + account + "}}");
        peer.startAgent("n1", "0", "1Gi");
        link = new CuttableRelay(westLayout.endpoint(0));
        open.push(link);
        east = as(eastLayout, "CN=alice,OU=research,O=user");
        west = as(westLayout, "CN=admin,O=admin");
        awaitOutput(west, "status", "1 ready");
        register(westLayout, "west", "east", eastLayout, eastLayout.endpoint(0));
        register(eastLayout, "east", "west", westLayout, link.endpoint());
        apply(west, "tenant: {name: guests, limits: {maxPriority: 5}}");
        apply(as(eastLayout, "CN=admin,O=admin"), RESEARCH);
    }

    private static ClusterLayout layout(String name) {
        return ClusterLayout.of(root.resolve(name), 1)
                .with(ClusterLayout.Timing.ofLease(Duration.ofMinutes(2)))
                .secured(AuthConfig.withBootstrapToken(Tokens.generate()));
    }

    private static InProcessSsctl as(ClusterLayout layout, String subject) {
        TlsFiles files = layout.pki().issue(subject, TestPki.valid());
        return new InProcessSsctl(
                root,
                Map.of(
                        "SSCTL_SERVER", layout.endpoint(0).toString(),
                        "SSCTL_CA", files.ca().toString(),
                        "SSCTL_CERT", files.cert().toString(),
                        "SSCTL_KEY", files.key().toString()));
    }

    private static void register(ClusterLayout own, String name, String peer, ClusterLayout other, Endpoint address)
            throws IOException {
        apply(
                as(own, "CN=admin,O=admin"),
                "region: {name: %s, local: true}\n---\nregion: {name: %s, addresses: ['%s'], tenants: {research: guests}, authority: \"%s\"}"
                        .formatted(
                                name,
                                peer,
                                address,
                                Files.readString(other.pki().ca()).replace("\n", "\\n")));
    }

    private static void apply(InProcessSsctl ssctl, String yaml) {
        InProcessSsctl.Result result = ssctl.run("--timeout 60s apply -f -", yaml);
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(300));
    }

    private static void awaitOutput(InProcessSsctl ssctl, String line, String pattern) {
        eventually().untilAsserted(() -> assertThat(ssctl.run(line).out()).containsPattern(pattern));
    }

    /** Returns once element 0 runs in west, and element 1 waits there. */
    private void submitArray(String name) throws IOException {
        Path script = Files.writeString(root.resolve(name + ".sh"), """
                trap 'echo signal >> %s/%s.log' USR1
                echo start >> %1$s/%2$s.log
                while :; do sleep 0.2; done
                """.formatted(root, name));
        east.succeed(RUN + "--name " + name + " --array 0-1 --regions west -- sh " + script);
        awaitOutput(east, "job get " + name + "_0", "main/0 +1 +RUNNING");
        awaitOutput(east, "job get " + name + "_1", "west, as job");
        awaitLog(name, "start");
    }

    private static void awaitLog(String name, String lines) {
        eventually().untilAsserted(() -> assertThat(root.resolve(name + ".log")).hasContent(lines));
    }

    @BeforeEach
    void westIsReachable() {
        awaitOutput(east, "region list", "west .* reachable");
    }

    @AfterEach
    void cancelAll() {
        link.join();
        east.succeed("slurm scancel --me");
        eventually().until(() -> east.succeed("job list -o name").isBlank());
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    @Test
    @Tag("smoke")
    void eachRegionSealsTheJobWithItsOwnKey() throws IOException {
        String value = PlantedValues.unique();

        east.succeed(RUN + "--name sealed --regions west --env PLANTED=" + value + " -- sh -c test\t${#PLANTED}\t=\t"
                + value.length());

        awaitOutput(east, "job get sealed", "SUCCEEDED");
        assertThat(west.succeed("job get sealed.east -o json")).contains(value);
        for (ClusterLayout region : List.of(eastLayout, westLayout)) {
            assertThat(PlantedValues.filesWith("sealed", region.config(0).dataDir()))
                    .isNotEmpty();
            assertThat(PlantedValues.filesWith(value, region.config(0).dataDir()))
                    .isEmpty();
        }
    }

    @Test
    @Tag("smoke")
    void signalRequeueHoldAndReleaseReachTheElementsInThePeer() throws IOException {
        submitArray("sweep");

        east.succeed("job signal sweep USR1 --request-id once");
        east.succeed("job signal sweep USR1 --request-id once");
        assertThat(east.run("job signal sweep_1 USR1").err()).contains("running tasks");
        awaitLog("sweep", "start\nsignal");
        assertThat(west.succeed("job events sweep-0.east")).containsOnlyOnce("SIGUSR1");

        east.succeed("job hold sweep");
        east.succeed("job requeue sweep");
        awaitOutput(west, "job get sweep-0.east", "Waits for: +release of its hold");
        awaitOutput(east, "job events sweep_1", "back from region west");
        assertThat(root.resolve("sweep.log")).hasContent("start\nsignal");

        east.succeed("job release sweep");
        awaitLog("sweep", "start\nsignal\nstart");
        awaitOutput(east, "job get sweep_1", "west, as job");
    }

    @Test
    void anUpdateKeepsToThePeersLimitsAndNamesWhatItLeftOut() throws IOException {
        submitArray("tune");
        awaitOutput(east, "job list", "tune_0 .*RUNNING@west");

        InProcessSsctl.Result extended = east.run("job update tune --time 2h --priority 3");
        assertThat(extended.exitCode()).as(extended.err()).isZero();
        assertThat(extended.err()).contains("the time limit of tune_0 is unchanged");
        assertThat(west.succeed("job get tune-0.east -o yaml"))
                .containsPattern("timeLimit: .?1h")
                .contains("priority: 3");
        assertThat(west.succeed("job get tune-1.east -o yaml")).containsPattern("timeLimit: .?2h");

        InProcessSsctl.Result raised = east.run("job update tune --priority 6");
        assertThat(raised.exitCode()).isNotZero();
        assertThat(raised.err()).contains("did not reach tune_0, tune_1", "region west", "maxPriority");
        assertThat(east.succeed("job get tune_1 -o yaml")).contains("priority: 3");

        east.succeed("job update tune_[0-1] --priority 4");
        assertThat(west.succeed("job get tune-1.east -o yaml")).contains("priority: 4");
        assertThat(east.run("job update tune_[0-1] --priority 7").err())
                .contains("did not reach tune_0", "did not reach tune_1");
    }

    @Test
    void aHoldThatMissesThePeerFailsAndTakesEffectWhenTheLinkIsBack() throws IOException {
        submitArray("cut");
        link.cut();

        InProcessSsctl.Result held = east.run("slurm scontrol hold cut");

        assertThat(held.exitCode()).isNotZero();
        assertThat(held.err()).contains("did not reach cut_0, cut_1", "region west");
        link.join();
        awaitOutput(east, "job events cut_1", "back from region west");
    }

    @Test
    void theOriginShowsWhatWaitsInOrForOtherRegions() throws IOException {
        submitArray("shown");
        east.succeed("job run --name huge --cpu 999 --regions west -- true");

        assertThat(east.succeed("job explain shown_1"))
                .containsPattern("(?s)Waits for: +in region west: .*Binding constraint");
        awaitOutput(east, "job explain huge", "does not fit");
        assertThat(east.succeed("job explain huge")).containsOnlyOnce("does not fit");
        assertThat(east.succeed("queue"))
                .containsPattern("(?s)shown_1 .*region west.*huge .*a region that takes it")
                .doesNotContain("No job is queued");
        assertThat(east.run("usage").err()).contains("Region west accounts for", "shown_0");
    }

    @Test
    void deletingATenantWarnsOfItsJobs() {
        InProcessSsctl admin = as(eastLayout, "CN=admin,O=admin");
        east.succeed(RUN + "--name kept --hold --regions west -- true");

        for (String delete : List.of("tenant delete research", "delete tenant research")) {
            InProcessSsctl.Result deleted = admin.run(delete);
            apply(admin, RESEARCH);

            assertThat(deleted.exitCode()).isZero();
            assertThat(deleted.err()).contains("tenant research has 1 live job (kept)");
        }
    }
}

package io.surestate.testkit.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.NodeState;
import io.surestate.daemon.ServiceManager;
import io.surestate.manifest.config.ConfigFile;
import io.surestate.server.ServerAssembly;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.datadir.FirstStart;
import io.surestate.server.datadir.RestoreAssembly;
import io.surestate.server.replication.disk.Directories;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.CapturedLog;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.CommandOutput;
import io.surestate.testkit.cluster.Digests;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Data directories of a server and an agent, as the programs of each release left them when they were killed, are opened whole. */
@ExtendWith(ReleasedAddressLock.class)
class ReleasedDataTest {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String AGENT = ReleasedData.AGENT;

    @TempDir
    private Path directory;

    private ReleasedData data;
    private ClusterLayout layout;

    private void unpack(Release release) throws IOException, InterruptedException {
        data = new ReleasedData(release, directory);
        layout = data.layout();
        data.unpack();
    }

    private String ssctl(String... arguments) {
        return ssctl(ReleasedData.adminEnvironment(layout), arguments);
    }

    private static String ssctl(Map<String, String> environment, String... arguments) {
        CommandOutput done = CommandOutput.of(environment, arguments);
        assertThat(done.code()).as(done.err()).isZero();
        return done.out();
    }

    private void assertPrintsAsBefore(String command) throws IOException {
        assertPrintsAsBefore(ReleasedData.adminEnvironment(layout), command);
    }

    private void assertPrintsAsBefore(Map<String, String> environment, String command) throws IOException {
        ObjectMapper json = new ObjectMapper();
        String now = ssctl(environment, (command + " -o json").split(" ", -1));
        JsonNode before = json.readTree(data.expected(command).toFile());
        // These retired keys are still stored, but not shown.
        for (String key :
                List.of("strictSlurm", "slurmEdition", "keepFirstTask", "beforeShrink", "limitExternalSchedulers")) {
            before.findParents(key).forEach(settings -> ((ObjectNode) settings).remove(key));
        }
        JsonNode after = json.readTree(now);
        if (command.equals("rules list") && !data.release().hasLevel(FeatureLevels.JOB_TYPES)) {
            // The raise has added this type.
            assertThat(Iterables.removeIf(
                            after.path("rules"),
                            rules -> rules.path("type").asText().equals("INFERENCE")))
                    .isTrue();
        }
        assertThat(JsonPart.missing(before, after)).as(command).isEmpty();
    }

    private void assertHasObjectsAsBefore(String kind) throws IOException {
        JsonNode before =
                new ObjectMapper().readTree(data.expected("get " + kind).toFile());
        assertThat(before.findValues(kind)).as(kind).isNotEmpty();
        assertPrintsAsBefore("get " + kind);
    }

    /** The first release had no backups. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "V0_1_0")
    @Tag("safety")
    void backupOfTheReleaseIsRestored(Release release) throws Exception {
        unpack(release);
        String yaml = ConfigFile.write(layout.config(0)).replaceFirst("clusterId: .*", "clusterId: restored");
        ServerConfig config =
                ConfigFile.read(Files.writeString(directory.resolve("new.yaml"), yaml), ServerConfig.class);
        Directories.delete(config.dataDir());
        new RestoreAssembly(config).restore(data.backup());
        List<Throwable> faults = new CopyOnWriteArrayList<>();
        try (ServerAssembly restored = new ServerAssembly(config, FirstStart.REFUSED, faults::add);
                Api api = Api.of(layout)) {
            restored.start(ServiceManager.ofThisProcess());
            awaitRaise(api);
            for (String command : List.of("job events failed", "job get sweep", "reservation list", "rules list")) {
                assertPrintsAsBefore(command);
            }
        }
        assertThat(faults).isEmpty();
    }

    /** Nobody asks for this raise, and it goes no further, so the last release can still open the data. */
    private static void awaitRaise(Api api) {
        await().atMost(SOON)
                .ignoreExceptions()
                .until(() -> api.status().getMeta().getFeatureLevel() == FeatureLevels.OLDEST_SERVED);
    }

    private void assertHasAllAsBefore() throws IOException {
        for (String command : data.lists()) {
            assertPrintsAsBefore(command);
        }
        for (String kind : data.kinds()) {
            assertHasObjectsAsBefore(kind);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("safety")
    void dataOfTheReleaseIsOpenedWhole(Release release) throws Exception {
        unpack(release);
        try (ReleasedWebhook webhook = new ReleasedWebhook(layout);
                CapturedLog predictions = new CapturedLog("io.surestate.server.subsystem.prediction");
                JvmCluster servers = JvmCluster.stopped(layout);
                ProcessCluster cluster = ProcessCluster.of(layout);
                Api api = Api.of(layout)) {
            servers.restart(0);
            awaitRaise(api);
            String[] digest = Files.readString(data.digest()).split(" ", -1);
            assertThat(Digests.of(layout, 0, Long.parseLong(digest[0])).getDigest())
                    .isEqualTo(digest[1]);
            // A job shows what was learned from history, which a leader reads in the background.
            await().atMost(SOON).until(() -> predictions.contains("Predictors trained"));
            assertHasAllAsBefore();
            if (data.hasDeliveries()) {
                await().atMost(SOON).until(() -> !webhook.bodies().isEmpty());
                assertThat(webhook.bodies().get(0)).contains(ReleasedWebhook.JOB, "SUCCEEDED");
            }

            // An agent goes on only where its directory was made.
            Path agent = cluster.agentDirectory(AGENT);
            Files.writeString(agent.resolve("made-at"), agent.toString());
            fenceIfRebooted(api);
            // The logs in the data grow older than an agent keeps them by default.
            cluster.addAgentConfig(AGENT, "retention: {age: 3650d}");
            cluster.startAgent(AGENT, "0", "1Gi");
            await().atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> api.node(AGENT).getNode().getStatus().getState() == NodeState.NODE_STATE_READY
                            && isOver(api.job("runs").getJob().getStatus()));
            assertThat(ssctl("job", "logs", "prints")).isEqualTo("hello\n");
            assertThat(cluster.log(AGENT))
                    .content()
                    .contains("Reattached to the task")
                    .doesNotContain("Corrupt journal");
            List<Cordon> cordons = cordons(api);
            assertThat(ssctl("cluster", "level", "--raise")).isEqualTo("feature level: " + FeatureLevels.NEWEST + "\n");
            assertThat(cordons(api)).isEqualTo(cordons);
            assertThat(api.nodes().getNodesList())
                    .allMatch(node ->
                            node.getStatus().hasCordon() == (node.getStatus().getClosuresCount() > 0));
            if (data.hasResources()) {
                assertJobGetsItsSecretAndUpload(api);
                servers.stop(0);
                assertAdminSeesObjectsAsBefore();
            }
        }
    }

    private static List<Cordon> cordons(Api api) {
        return api.nodes().getNodesList().stream()
                .map(node -> node.getStatus().getCordon())
                .toList();
    }

    private void assertJobGetsItsSecretAndUpload(Api api) {
        String job = ReleasedData.UPLOAD_JOB;
        if (api.job("runs").getJob().getStatus().getPhase() != JobPhase.JOB_PHASE_FAILED) {
            // Its next attempt would take the node's only core.
            ssctl("job", "cancel", "runs");
        }
        ssctl("job", "release", job);
        await().atMost(SOON).until(() -> api.job(job).getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_SUCCEEDED);
        assertThat(ssctl("job", "logs", job)).isEqualTo("a secret and an upload\n");
    }

    /** Starts the stopped server with authentication, without which nobody can read these kinds. */
    private void assertAdminSeesObjectsAsBefore() throws IOException {
        layout = data.securedLayout();
        try (JvmCluster servers = JvmCluster.stopped(layout);
                Api api = Api.of(layout)) {
            servers.restart(0);
            await().atMost(SOON).ignoreExceptions().until(() -> api.status().getRevision() > 0);
            for (String kind : data.adminKinds()) {
                assertHasObjectsAsBefore(kind);
            }
            for (String command : data.memberLists()) {
                assertPrintsAsBefore(ReleasedData.memberEnvironment(layout), command);
            }
        }
    }

    /** The data was made during one boot of one machine. An agent of any other would wait for the hour of that boot's lease. */
    private void fenceIfRebooted(Api api) throws IOException {
        String boot =
                Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
        if (!api.node(AGENT).getNode().getStatus().getBootId().equals(boot)) {
            await().atMost(SOON).until(() -> api.readyNodes() == 0);
            ssctl("node", "fence", AGENT, "--powered-off", "--confirm", AGENT);
        }
    }

    /** The first attempt is over once its task is known to be killed, with its machine or alone. */
    private static boolean isOver(JobStatus status) {
        return status.getAttempt() > 1 || status.getPhase() == JobPhase.JOB_PHASE_FAILED;
    }
}

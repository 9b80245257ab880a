package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.PoolPhase;
import io.surestate.command.ExitCode;
import io.surestate.daemon.ServiceManager;
import io.surestate.manifest.config.ConfigFile;
import io.surestate.server.ServerAssembly;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.datadir.FirstStart;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The logs and files of a task whose node is off, lost or removed. The test switches the agent in place of a provider. */
@Tag("agent")
@Timeout(300)
class AbsentNodeOutputTest {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String RUN = "job run --cpu 10m --memory 64Mi ";

    private final List<Throwable> faults = new CopyOnWriteArrayList<>();
    private ServerAssembly server;
    private ProcessCluster agents;
    private Api api;
    private InProcessSsctl ssctl;

    @TempDir
    private Path root;

    @BeforeEach
    void start() throws IOException {
        ClusterLayout layout = ClusterLayout.of(root, 1);
        Path config = Files.writeString(root.resolve("surestated.yaml"), ConfigFile.write(layout.config(0)) + """

                poolProviders:
                  - {name: rack, resumeProgram: /bin/true, suspendProgram: /bin/true, suspendTimeout: 1s}
                """);
        server = new ServerAssembly(ConfigFile.read(config, ServerConfig.class), FirstStart.BOOTSTRAP, faults::add);
        server.start(ServiceManager.ofThisProcess());
        agents = ProcessCluster.of(layout);
        api = Api.of(layout);
        ssctl = new InProcessSsctl(
                root, Map.of("SSCTL_SERVER", layout.endpoint(0).toString()));
        await().atMost(SOON).until(() -> ssctl.run("get pools").exitCode() == 0);
        agents.startAgent("n1", "0", "1Gi");
        awaitNode(status -> status.getState() == NodeState.NODE_STATE_READY);
        ssctl.succeed(RUN + "--name first --wait -- echo result");
    }

    @AfterEach
    void stop() {
        api.close();
        agents.close();
        server.close();
        assertThat(faults).isEmpty();
    }

    private void awaitNode(Predicate<NodeStatus> wanted) {
        await().atMost(SOON)
                .ignoreExceptions()
                .until(() -> wanted.test(api.node("n1").getNode().getStatus()));
    }

    private void awaitPhase(PoolPhase phase) {
        awaitNode(status -> status.getPoolMember().getPhase() == phase);
    }

    private void applyPool(String idleTime) {
        String pool = "pool: {name: gpu, provider: rack, nodes: [n1], idleTime: " + idleTime + "}";
        assertThat(ssctl.run("apply -f -", pool).exitCode()).isZero();
    }

    /** A client that repeated the call would still be waiting when the test times out. */
    private void assertRefused(String... words) {
        for (String command : List.of("job logs first", "job fetch first --to " + root.resolve("fetched"))) {
            InProcessSsctl.Result result = ssctl.run("--timeout 1h " + command);
            assertThat(result.exitCode()).as(result.err()).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(result.err()).contains("node n1").contains(words).doesNotContain("majority", "waiting");
        }
    }

    @Test
    void namesThePoolsSwitchAndAWayToStartTheNode() {
        applyPool("1s");
        awaitNode(NodeStatus::hasCordon);
        agents.stopAgent("n1");
        awaitPhase(PoolPhase.POOL_PHASE_OFF);
        assertRefused("its pool has switched off", "--node-selector name=n1 -- true");
        assertThat(ssctl.run("job logs -f first").err()).contains("its pool has switched off");

        applyPool("1h");
        ssctl.succeed("job run --node-selector name=n1 -- true");
        awaitPhase(PoolPhase.POOL_PHASE_STARTING);
        assertRefused("its pool is starting");
        agents.restartAgent("n1");
        awaitPhase(PoolPhase.POOL_PHASE_ON);
        assertThat(ssctl.succeed("job logs first")).isEqualTo("result\n");
    }

    @Test
    void namesALostNodeAndARemovedOne() {
        agents.killAgent("n1");
        awaitNode(status -> status.getState() == NodeState.NODE_STATE_LOST);
        assertRefused("is lost", "ssctl node get n1");
        ssctl.succeed("node remove n1");
        assertRefused("was removed", "run the job again");
    }
}

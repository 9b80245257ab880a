package io.surestate.testkit.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.Node;
import io.surestate.client.Endpoint;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Limits on the plans of clients, on three servers. */
@Tag("scheduling")
class ExternalLimitsProcessTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private static String plan(String name, Node node, int device) {
        return """
                gangs:
                  - name: %s
                    placements:
                      - {node: %s, nodeEpoch: %d, claim: {devices: [{ordinal: %d, milli: 1000}]}}
                """.formatted(name, node.getName(), node.getStatus().getEpoch(), device);
    }

    private InProcessSsctl ssctl(List<Endpoint> servers) {
        return new InProcessSsctl(
                directory,
                Map.of("SSCTL_SERVER", servers.stream().map(Endpoint::toString).collect(Collectors.joining(","))));
    }

    @Test
    void everyServerRefusesWhatExceedsThemAlsoAfterARestartFromASnapshot() throws Exception {
        ClusterLayout layout = ClusterLayout.of(directory, 3).withShortLog(100);
        try (JvmCluster cluster = JvmCluster.start(layout);
                ProcessCluster agents = ProcessCluster.of(layout);
                Api api = Api.of(layout)) {
            agents.startFakeNodes("fakes", "2x8");
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 2);
            InProcessSsctl ssctl = ssctl(layout.endpoints());
            String open = api.nodes().getNodes(0).getName();
            String reserved = api.nodes().getNodes(1).getName();
            Function<String, Node> node = name -> api.node(name).getNode();
            ssctl.succeed("tenant create default --max gpu=1");
            ssctl.succeed("reservation create nightly --nodes " + reserved
                    + " --start 2031-01-31T22:00 --duration 8h --repeat daily --time-zone Europe/Berlin");
            // Files of 0.8.0 may have the setting, which has no effect.
            assertThat(ssctl.run("apply -f -", "queuesettings: {limitExternalSchedulers: false}")
                            .exitCode())
                    .isZero();

            assertThat(ssctl.run("plan commit -f -", plan("a", node.apply(reserved), 0))
                            .out())
                    .contains("RESERVATION", "reservation nightly: ");
            assertThat(ssctl.run("plan commit -f -", plan("a", node.apply(open), 0))
                            .exitCode())
                    .isZero();
            for (int i = 0; i < 120; i++) {
                assertThat(ssctl.run("plan commit -f -", plan("b", node.apply(open), 1))
                                .out())
                        .contains("QUOTA");
            }

            // The nodes register again at some time, with new epochs.
            for (int i = 0; i < 3; i++) {
                cluster.restart(i);
            }
            for (Endpoint server : layout.endpoints()) {
                await().atMost(SOON)
                        .ignoreExceptions()
                        .untilAsserted(() -> assertThat(ssctl(List.of(server))
                                        .run("plan commit -f -", plan("b", node.apply(open), 1))
                                        .out())
                                .contains("QUOTA", "1 more, with 1 in use"));
            }

            ssctl.succeed("tenant set default --max none");
            ssctl.succeed("delete reservation nightly");
            Supplier<String> intruder = () -> plan("b", node.apply(reserved), 1);
            await().atMost(SOON).until(() -> ssctl.run("plan commit -f -", intruder.get()), run -> run.exitCode() == 0);
        }
    }
}

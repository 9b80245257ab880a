package io.surestate.testkit.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.client.Endpoint;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.CommandOutput;
import io.surestate.testkit.cluster.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Forecasts and pre-allocation through ssctl, on three real servers with one simulated node. */
@Tag("scheduling")
class PreallocationWireTest {
    private static final Duration SOON = Duration.ofMinutes(3);
    /** Enough for the job to keep recurring on a slow machine. */
    private static final int RUNS = 100;

    private static final int PERIOD_SECONDS = 5;

    @TempDir
    private Path directory;

    private static String done(List<Endpoint> servers, String line) {
        CommandOutput output = CommandOutput.of(
                servers.stream().map(Endpoint::toString).collect(Collectors.joining(",")), line.split(" "));
        assertThat(output.code()).as("%s: %s", line, output.err()).isZero();
        return output.out();
    }

    private static void awaitOutput(List<Endpoint> servers, String line, String pattern) {
        await().atMost(SOON).untilAsserted(() -> assertThat(done(servers, line)).containsPattern(pattern));
    }

    @Test
    void aNodeIsKeptForARecurringJobAlsoByANewLeader() {
        ClusterLayout layout = ClusterLayout.of(directory, 3);
        List<Endpoint> all = layout.endpoints();
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            cluster.startFakeNodes("fake", "1x8");
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 1);
            done(all, "tenant create cron --guaranteed gpu=8 --preallocate");
            // Start times make the arrivals exact, however slowly this test runs.
            Instant first = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(2);
            for (int run = 0; run < RUNS; run++) {
                done(
                        all,
                        "job run --tenant cron --gpus 8 --env FAKE_RUN_MILLIS=1500 --name run-" + run + " --not-before "
                                + first.plusSeconds((long) run * PERIOD_SECONDS) + " -- report");
            }
            String kept = "cron +run-\\d+ +5s .* fake-00000";
            for (Endpoint server : all) {
                awaitOutput(List.of(server), "forecast", kept);
            }

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(CommandOutput.of(
                                            all.get(0).toString(),
                                            "job run --tenant guest --gpus 8 --time 1h --dry-run -- train".split(" "))
                                    .err())
                            .containsPattern("pre-allocation [0-9a-f]{8} for a recurring job"));

            cluster.killServer(Integer.parseInt(api.status().getLeaderId().substring(1)) - 1);
            awaitOutput(all, "forecast", kept);
        }
    }
}

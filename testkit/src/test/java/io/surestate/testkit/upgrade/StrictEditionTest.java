package io.surestate.testkit.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.CommandOutput;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.UserShell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The jobs of a strict site keep their edition through an upgrade, which shows in how {@code srun} reports a killed task. */
@Tag("upgrades")
class StrictEditionTest {
    private static final Duration SOON = Duration.ofMinutes(3);
    private static final Map<Integer, String> REPORTS =
            Map.of(1, "Killed by signal 11", 2, "Segmentation fault", 3, "Segmentation fault");
    private static final String AGENT = "n1";

    @TempDir
    private Path directory;

    private String server;

    @ParameterizedTest
    @CsvSource({"V0_5_0, 1, 2", "V0_6_0, 2, 1", "V0_7_0, 3, 1"})
    void jobsKeepTheirEdition(Release release, int own, int other) throws Exception {
        ClusterLayout layout = ClusterLayout.of(directory, 1).with(ClusterLayout.Timing.ofLease(Duration.ofHours(1)));
        server = layout.endpoint(0).toString();
        ReleasedSsctl released = new ReleasedSsctl(release.classPath(), directory, Map.of("SSCTL_SERVER", server));
        Files.writeString(directory.resolve("job.sh"), """
                #!/bin/sh
                #SBATCH --mem=256M -o %x.out
                echo started
                until [ -e upgraded ]; do sleep 0.1; done
                SSCTL=$(cat ssctl-path) srun sh -c 'kill -SEGV $$'
                echo ended
                """);
        new UserShell(layout).run("command -v ssctl >'" + directory + "/ssctl-path'");
        try (ProcessCluster cluster = ProcessCluster.start(layout, released.classPath());
                Api api = Api.of(layout)) {
            cluster.useClassPath(AGENT, released.classPath());
            cluster.startAgent(AGENT, "0", "1Gi");
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 1);
            released.run(words("cluster queue --strict-slurm true"));
            released.run(words(sbatch("running")));
            outputWith("running", "started");
            released.run(words(sbatch("waiting")));

            cluster.stopServer(0);
            cluster.useOwnClassPath("s1");
            cluster.restartServer(0);
            cluster.stopAgent(AGENT);
            String before = api.node(AGENT).getNode().getStatus().getIncarnation();
            cluster.useOwnClassPath(AGENT);
            cluster.restartAgent(AGENT);
            await().atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> !api.node(AGENT)
                            .getNode()
                            .getStatus()
                            .getIncarnation()
                            .equals(before));
            Files.createFile(directory.resolve("upgraded"));
            assertEdition("running", own);
            assertEdition("waiting", own);

            ssctl("cluster level --raise");
            String held = ssctl(sbatch("held --hold")).strip();
            assertThat(ssctl("cluster queue --slurm-edition " + other)).containsPattern("Slurm edition: +" + other);
            ssctl("job release " + held);
            ssctl(sbatch("later"));
            assertEdition("held", own);
            assertEdition("later", other);
        }
    }

    private String sbatch(String nameAndOptions) {
        return "slurm sbatch --parsable -D " + directory + " -J " + nameAndOptions + " " + directory.resolve("job.sh");
    }

    private static String[] words(String line) {
        return ("--timeout 2m " + line).split(" ", -1);
    }

    private String ssctl(String line) {
        CommandOutput done = CommandOutput.of(server, words(line));
        assertThat(done.code()).as(line + ": " + done.err()).isZero();
        return done.out();
    }

    private String outputWith(String job, String word) {
        return await().atMost(SOON)
                .ignoreExceptions()
                .until(() -> Files.readString(directory.resolve(job + ".out")), text -> text.contains(word));
    }

    private void assertEdition(String job, int edition) {
        assertThat(outputWith(job, "ended")).as(job).contains(REPORTS.get(edition));
    }
}

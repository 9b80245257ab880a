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
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tenants, preemption, reservations and explanations through ssctl, on real servers with two simulated nodes of 8 GPUs. */
@Tag("scheduling")
class QueueCommandsTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private ClusterLayout layout;

    private CommandOutput ssctl(String line) {
        return CommandOutput.of(
                layout.endpoints().stream().map(Endpoint::toString).collect(Collectors.joining(",")), line.split(" "));
    }

    private String done(String line) {
        CommandOutput output = ssctl(line);
        assertThat(output.code()).as("%s: %s", line, output.err()).isZero();
        return output.out();
    }

    private void awaitOutput(String line, String pattern) {
        await().atMost(SOON).untilAsserted(() -> assertThat(ssctl(line).out()).containsPattern(pattern));
    }

    private static String run(String tenant, String name, String options) {
        return "job run --tenant " + tenant + " --name " + name + " --env FAKE_RUN_MILLIS=3600000 " + options
                + " -- train";
    }

    @Test
    void aTenantReclaimsItsGuaranteeAndANewLeaderKeepsWhatWasLearned() {
        layout = ClusterLayout.of(directory, 3);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            cluster.startFakeNodes("fake", "2x8");
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 2);
            refusesBadInput();
            for (int i = 0; i < 3; i++) {
                done("job run --tenant guest --name past-" + i + " --env FAKE_RUN_MILLIS=0 --time 5h --wait -- quick");
            }
            reclaims();
            reserves();
            int leader = Integer.parseInt(api.status().getLeaderId().substring(1)) - 1;
            cluster.killServer(leader);
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(ssctl("job run --tenant guest --time 5h --dry-run -- quick")
                                    .err())
                            .containsPattern("Predicted run time: +[0-9]+s"));
            assertThat(done("tenant list")).containsPattern("vision +research +1 +gpu=8 +gpu=12");
        }
    }

    private void refusesBadInput() {
        done("tenant create research --weight 3 --guaranteed gpu=8");
        done("tenant create vision --parent research --guaranteed gpu=8 --max gpu=12");
        Map.of(
                        "tenant set research --parent vision", "cycle",
                        "tenant create speech --parent research --guaranteed gpu=1", "children of research",
                        "tenant set vision --weight -1", "weight: -1",
                        "tenant set vision --max h100=4", "a class from ssctl units set",
                        "tenant delete research", "without children",
                        "reservation create r --nodes fake-00000 --duration 1h --start 2031-03-30T02:30 --time-zone Europe/Berlin",
                                "skips",
                        "reservation create r --nodes fake-00000 --duration 1h --start 2031-10-26T02:30 --time-zone Europe/Berlin",
                                "repeats",
                        "reservation create r --nodes fake-00000 --duration 24h --repeat daily", "less than 1 day",
                        "reservation create r --nodes nowhere --duration 1h", "NOT_FOUND")
                .forEach((line, cause) -> assertThat(ssctl(line).err()).as(line).contains(cause));
    }

    private void reclaims() {
        done(run("guest", "borrower", "--count 2 --gpus 8"));
        awaitOutput("job get borrower --tenant guest", "Phase: +RUNNING");
        done(run("vision", "train", "--gpus 8 --time 2h"));
        awaitOutput("job get train --tenant vision", "Run time: +requested 2h, predicted 2h, actual \\w+ so far");
        assertThat(done("job events borrower --tenant guest")).contains("borrowed quota reclaimed for job train");
        assertThat(done("job explain borrower --tenant guest"))
                .containsPattern("Binding constraint: +devices")
                .containsPattern("To start now: +set count to 1")
                .containsPattern("Expected start: +in 1h5.m")
                .containsPattern("Starts after: +the end of job train")
                .containsPattern("devices +main +8 gpu free +1 of 2 nodes");
        assertThat(ssctl(run("vision", "more", "--gpus 8 --dry-run")).err())
                .containsPattern("Binding constraint: +quota")
                .containsPattern("Expected start: +in 1h5.m");
        assertThat(done("queue"))
                .containsPattern("vision +gpu +8 +8 +12 ")
                .containsPattern("1 +borrower +guest +0 .* in 1h5.m");
        assertThat(done("slurm squeue --start -h -o %j=%S")).containsPattern("borrower=20[0-9-]+T");
        done(run("guest", "held", "--hold"));
        done(run("vision", "later", "--gpus 8 --time 1h"));
        assertThat(done("slurm squeue --start -h -o %j").lines()).containsExactly("later", "borrower", "held");
        assertThat(done("slurm squeue --start -o %j")).isEqualTo(done("slurm squeue --start --sort=S -o %j"));
        done("job cancel held --tenant guest");
        done("job cancel later --tenant vision");
    }

    private void reserves() {
        done("reservation create firmware --nodes fake-0000[0-1] --duration 1h");
        awaitOutput("job events train --tenant vision", "reservation firmware has begun");
        assertThat(done("reservation list")).containsPattern("firmware +ACTIVE");
        done("job cancel borrower --tenant guest");
        done("reservation delete firmware");
        awaitOutput("job get train --tenant vision", "Phase: +RUNNING\\s+Attempt: +2, preempted 1 time");
    }
}

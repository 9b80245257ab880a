package io.surestate.testkit.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.Job;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.CommandOutput;
import io.surestate.testkit.cluster.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/operate/monthly-report.md before and after the jobs are purged. */
@Tag("slurm")
@Tag("smoke")
class MonthlyReportTest {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final List<String> REPORTS = List.of(
            "usage --start 2020-01-01 --by month,tenant,model --subtenants -o csv --all-columns",
            "usage --start 2020-01-01 --by user,class --time-zone Asia/Kolkata -o json",
            "slurm sreport -nP -t seconds -T cpu,gres/gpu cluster AccountUtilizationByUser start=2020-01-01 end=now+2hours",
            "slurm sreport -nP -t seconds -T gres/gpu user top start=2020-01-01 end=now+2hours");

    @TempDir
    Path directory;

    private ClusterLayout layout;

    private CommandOutput done(String line) {
        CommandOutput output = CommandOutput.of(layout.endpoint(0).toString(), line.split(" ", -1));
        assertThat(output.code()).as("%s: %s", line, output.err()).isZero();
        return output;
    }

    private String refused(String line) {
        CommandOutput output = CommandOutput.of(layout.endpoint(0).toString(), line.split(" ", -1));
        assertThat(output.code()).as(line).isOne();
        return output.err();
    }

    private List<CommandOutput> reports() {
        return REPORTS.stream().map(this::done).toList();
    }

    /** The annotations are part of a job's record, so trimming cannot make room. */
    private static void fillHistory(Api api) {
        for (int i = 0; i < 90; i++) {
            Job.Builder job = Api.shellJob("filler-" + i, 1, "true # " + "x".repeat(100)).toBuilder();
            job.getSpecBuilder()
                    .setHeld(true)
                    .addAnnotationsBuilder()
                    .setKey("note")
                    .setValue("x".repeat(16_000));
            api.cancel(api.submit(job.build()).getJob().getUid());
        }
    }

    @Test
    void reportsAreTheSameAfterAPurgeAndARestart() {
        layout = ClusterLayout.of(directory, 1);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            cluster.startFakeNodes("fake", "1x8");
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 1);
            done("tenant create research");
            done("tenant create vision --parent research");
            done("job run --tenant vision --name train --gpus 4 --env FAKE_RUN_MILLIS=1500 --wait -- train");
            String id = done("slurm sacct -anXP -S 2020-01-01 -o JobID").out().strip();
            List<CommandOutput> before = reports();
            assertThat(before.get(0).out().lines())
                    .hasSize(3)
                    .anyMatch(line -> line.matches("[0-9]{4}-[0-9]{2},\"research\",\"FAKE-GPU\",.*"));
            assertThat(before.get(2).out())
                    .containsPattern("\\|research\\|\\|\\|gres/gpu\\|[1-9]")
                    .contains("|vision|anonymous|");
            assertThat(before.get(0).out()).contains(",cpuEnergyKwh,cpuHoursHeld\n");
            assertThat(done("usage -o csv").out())
                    .startsWith(
                            "tenant,deviceHoursHeld,deviceHoursMeasured,deviceHoursUsed,cpuHours,energyKwh,cpuEnergyKwh\n");
            assertThat(before).allMatch(report -> report.err().isEmpty());
            assertThat(done("slurm seff " + id).out()).contains("GPUs: 4");

            fillHistory(api);
            done("cluster history --max-size 1Mi");
            await().atMost(SOON)
                    .until(() -> done("slurm sacct -nXP -j " + id).out().isEmpty());
            cluster.killServer(0);
            cluster.restartServer(0);
            await().atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> !api.status().getLeaderId().isEmpty());

            assertThat(reports()).isEqualTo(before);
            assertThat(done("slurm sacct -j " + id).err()).contains("job " + id + " was purged");
            for (String asks : List.of(
                    "slurm seff %s",
                    "slurm scontrol requeue %s", "slurm scontrol write batch_script %s -", "get job %s")) {
                assertThat(refused(asks.formatted(id))).contains("may have been purged");
                assertThat(refused(asks.formatted("99999999"))).doesNotContain("purged");
            }
            assertThat(done("get job filler-60").out()).containsPattern("Purged: +its script");
            assertThat(refused("slurm scontrol requeue filler-60")).contains("those were purged");
            assertThat(refused("slurm scontrol write batch_script filler-60 -")).contains("was purged");
            assertThat(done("slurm sacct -j 99999999").err()).isEmpty();
            assertThat(done("slurm sacct -S 2020-01-01").err()).contains("jobs of this period were purged");
            assertThat(done("slurm sacct -S 2020-01-01 -E 2020-02-01").err()).isEmpty();
            assertThat(done("usage --by job --month 2020-01").err()).isEmpty();
            assertThat(done("usage --by job").err()).contains("History limits may have removed");
            assertThat(done("cluster history").out())
                    .containsPattern("Details first: +yes")
                    .containsPattern("Records: +complete from .*; kept for ")
                    .containsPattern("Sums of usage: +complete\\n");
        }
    }
}

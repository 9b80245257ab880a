package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.api.v1.DemandForecast;
import io.surestate.api.v1.GetForecastRequest;
import io.surestate.api.v1.GetForecastResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForecastCommandsTest {
    private final FakeCluster cluster = new FakeCluster();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CommandRun run(String line) {
        return CommandRun.of(cluster, line.split(" ", -1));
    }

    private String out(String line) {
        CommandRun run = run(line);
        assertThat(run.code()).as(run.err()).isZero();
        return run.out();
    }

    /** Every 6 hours, 3 of 4 processors are busy for 2. */
    private String log(int days) throws IOException {
        String jobs = IntStream.range(0, 4 * days)
                .mapToObj(job -> (job + 1) + " " + job * 21_600 + " 0 7200 3 -1 -1 3 7200 -1 1 1 1 -1 -1 -1 -1 -1\n")
                .collect(Collectors.joining());
        return "simulate --workload swf:" + Files.writeString(directory.resolve("log.swf"), "; MaxProcs: 4\n" + jobs);
    }

    @Test
    void plotsTheTotalAndListsQuantilesErrorsAndPreallocations() throws IOException {
        GetForecastResponse.Builder reply = GetForecastResponse.newBuilder();
        DemandForecast.Builder total =
                reply.addForecastsBuilder().setResource("gpu").setHeld(4_000);
        for (int hour = 1; hour <= 6; hour++) {
            total.addPast(1_000L * (hour - 1));
            total.addHoursBuilder()
                    .setHorizonHours(hour)
                    .setP10(2_000)
                    .setP50(3_000)
                    .setP90(hour < 6 ? 4_000 : 5_000);
        }
        total.addErrorsBuilder()
                .setHorizonHours(6)
                .setLoss(250)
                .setAsNowLoss(500)
                .setAsLastWeekLoss(750);
        reply.addForecasts(total.build().toBuilder().setTenant("vision"));
        reply.addPreallocationsBuilder()
                .setName("0a")
                .setTenant("vision")
                .setJob("nightly")
                .setPeriodMillis(86_390_000)
                .addNodes("n1")
                .addNodes("n2");
        cluster.replies.put(GetForecastRequest.class, reply.build());
        Path svg = directory.resolve("demand.svg");

        String text = out("forecast --hours 6 --by tenant,type --plot " + svg);

        assertThat(text).startsWith("""
                gpu of the cluster (# held, * p50, : p10 to p90)
                5 |     #     :
                  |    ##::::::
                  |   ###******
                  |  ####::::::
                  | #####
                0 | #####
                   -6h   now +6h

                TENANT""");
        assertThat(text)
                .containsPattern("vision +\\(all\\) +gpu +4 +6h +2 +3 +5 +0.25 +0.5 +0.75")
                .containsPattern("0a +vision +nightly +(1d|24h) .* n\\[1-2]");
        assertThat(svg).content().contains("<svg", "gpu of vision");
        assertThat((GetForecastRequest) cluster.requests.get(0))
                .returns(true, GetForecastRequest::getByTenant)
                .returns(true, GetForecastRequest::getByType);
        assertThat(out("forecast -o json")).containsPattern("\"asNowLoss\" ?: ?500");
    }

    @Test
    void saysWhenThereIsNoHistory() {
        assertThat(out("forecast --plot " + directory.resolve("empty.svg"))).startsWith("No forecast");
        assertThat(directory.resolve("empty.svg")).doesNotExist();
    }

    @Test
    void refusesALogInWhichThePeriodicJobCannotRecur() throws IOException {
        assertThat(run(log(1) + " --periodic 2,1h,7d").err()).contains("too short for --periodic, with 0 runs");
        assertThat(run(log(5) + " --periodic 2,1h,1d").err()).contains("with 5 runs");
    }

    @Test
    void replaysAGpuTraceOnAPool() throws IOException {
        Path trace = Files.writeString(directory.resolve("gpus.csv"), "submission_time,duration,num_gpu\n0,2700,16\n");
        String command = "simulate --workload philly:" + trace + " --pool 5m,10m";

        assertThat(out(command + " --procs 32")).containsPattern("5m,10m +2 +10.0% +10.0% +300 s +300 s +2 +0.0%");
        assertThat(run(command).err()).contains("--procs: missing");
        assertThat(out(command + " --procs 20")).contains("3 nodes with 24 GPUs instead of 20");
        assertThat(run(command + " --procs 2000 --node-procs 2000").err()).contains("--node-procs: ");
        assertThat(run(command + " --procs 2000000000").err()).contains("--procs: ");
    }

    @Test
    void explainsWhyAPoolCanShortenTheMeanWait() throws IOException {
        Path log = Files.writeString(directory.resolve("long.swf"), """
                ; MaxProcs: 4
                1 0 0 6000 4 -1 -1 4 6000 -1 1 1 1 -1 -1 -1 -1 -1
                2 10 0 10 4 -1 -1 4 10 -1 1 1 1 -1 -1 -1 -1 -1
                """);
        // Always on, the waits are 0 and 5,990 s. After a boot, the short job goes first: 310 and 290 s.
        assertThat(out("simulate --workload swf:" + log + " --pool 5m,10m"))
                .containsPattern("300 s +-2695 s")
                .contains("overtakes");
        assertThat(out(log(1) + " --pool 5m,10m")).doesNotContain("overtakes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--hours 0", "--hours 169", "--by user", "--plot a.png"})
    void refusesBadOptionsBeforeItAsks(String options) {
        assertThat(run("forecast " + options).code()).isEqualTo(2);
        assertThat(cluster.requests).isEmpty();
    }

    @Test
    void testsTheForecastOnALogOfMoreThanTwoWeeks() throws IOException {
        assertThat(out(log(22) + " --forecast"))
                .containsPattern("cluster +24h ")
                .containsPattern("users +168h ");
        assertThat(run(log(13) + " --forecast").err()).contains("more than two weeks");
        assertThat(run(log(22) + " --forecast --policy sjf").err()).contains("--policy: given with --forecast");
    }

    @Test
    void comparesAPeriodicTenantWithAndWithoutPreallocation() throws IOException {
        // It arrives at 13h and then every 26h, so now and then while a job of the log runs.
        JsonNode rows = new ObjectMapper()
                .readTree(out(log(24) + " --periodic 2,1h,26h -o json"))
                .get("settings");

        assertThat(rows.findValuesAsText("name")).containsExactly("queue", "pre-allocation", "preemption", "both");
        assertThat(rows.at("/1/periodic/waitSeconds").asDouble())
                .isLessThan(rows.at("/0/periodic/waitSeconds").asDouble() / 2);
        assertThat(rows.at("/1/others/waitSeconds").asDouble())
                .isGreaterThan(rows.at("/0/others/waitSeconds").asDouble());
        assertThat(rows.at("/1/preemptions").asInt()).isZero();
        assertThat(rows.at("/2/preemptions").asInt()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"2,1h", "0,1h,1d", "5,1h,1d", "2,1d,1h", "2,soon,1d", "2,1h,8d"})
    void refusesABadPeriodicTenant(String tenant) throws IOException {
        assertThat(run(log(1) + " --periodic " + tenant).err()).contains("--periodic: ");
    }
}

package io.surestate.testkit.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.testkit.cluster.InProcessSsctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Both scheduler libraries under {@code ssctl simulate}. */
class SchedulerTraceTest {
    private static final Path DATA = Path.of(System.getProperty("surestate.data", "../../shared/data"));

    @TempDir
    private Path directory;

    private InProcessSsctl.Result simulate(String options, List<String> command) throws IOException {
        String quoted = command.stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
        Path script = Files.writeString(directory.resolve("scheduler"), "#!/bin/sh\nexec " + quoted + "\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        return new InProcessSsctl(directory, Map.of()).run("simulate -o json " + options + " --scheduler " + script);
    }

    /** The built-in policy's row and the scheduler's, without what names or times them. */
    private List<JsonNode> rows(String options, List<String> command, String name) throws IOException {
        InProcessSsctl.Result result = simulate(options, command);
        assertThat(result.exitCode()).as(result.err()).isZero();
        JsonNode policies = new ObjectMapper().readTree(result.out()).get("policies");
        assertThat(policies).hasSize(2);
        assertThat(policies.get(1).get("name").asText()).isEqualTo(name);
        policies.forEach(row -> ((ObjectNode) row).remove(List.of("name", "backfill", "decisionMicros")));
        return List.of(policies.get(0), policies.get(1));
    }

    private Path write(String name, String header, int count, IntFunction<String> line) throws IOException {
        return Files.writeString(
                directory.resolve(name),
                IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n", header + "\n", "\n")));
    }

    private Path gpuJobs() throws IOException {
        return write(
                "jobs.csv",
                "num_gpu,submit_time,duration",
                60,
                job -> (1 + job * 7 % 12) + "," + job / 2 * 40_000 + "," + (1 + job * 5 % 9) * 20_000);
    }

    @Test
    @Tag("scheduling")
    void aSchedulerOnATraceSeesWhenJobsStartedAndReachesNoCluster() throws Exception {
        Path program = Files.writeString(directory.resolve("mine.py"), """
                from surestate.scheduler import Connection, message, run
                def schedule(round):
                    for job in round.running:
                        if job.status.allocated_millis > 1:
                            assert job.status.run_started_millis == job.status.allocated_millis, job.status
                            try:
                                Connection("127.0.0.1:1").call("Jobs/RequeueJob", message("RequeueJobRequest", job=job.uid), 1)
                            except RuntimeError as refused:
                                open(__file__ + ".refused", "w").write(str(refused))
                    for job in round.jobs:
                        round.place_builtin(job)
                run("mine", schedule)
                """);
        List<String> command = Library.DEBIAN_PYTHON.python(program.toString());

        InProcessSsctl.Result result = simulate("--workload philly:" + gpuJobs() + " --procs 20", command);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(directory.resolve("mine.py.refused")).content().contains("cannot be called under ssctl simulate");
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "DEBIAN_PYTHON"})
    @Tag("scheduling")
    @Tag("smoke")
    void aTimerPreemptsALongJobWhichKeepsItsWork(Library library) throws Exception {
        Path jobs = Files.writeString(
                directory.resolve("two.csv"), "num_gpu,submit_time,duration\n8,0,10000000\n8,100000,200000\n");

        List<JsonNode> rows =
                rows("--procs 8 --restart-time 30s --workload philly:" + jobs, library.tiresias("2"), "tiresias");

        // The first job has had two GPU hours at 900 s. The second has then waited 800 s, and delays it by 200 s and a
        // restart.
        assertThat(rows.get(0).get("maxWaitSeconds").asInt()).isEqualTo(9_900);
        assertThat(rows.get(1).get("preemptions").asInt()).isOne();
        assertThat(rows.get(1).get("waitSeconds").asDouble()).isEqualTo((800 + 230) / 2.0);
        assertThat(rows.get(1).get("makespanSeconds").asInt()).isEqualTo(10_230);
    }

    @Test
    @Tag("scheduling")
    void aJobThatEndsAsItIsPreemptedHasFinished() throws Exception {
        Path jobs = Files.writeString(
                directory.resolve("two.csv"), "num_gpu,submit_time,duration\n8,0,900000\n8,900000,100000\n");

        JsonNode row = rows(
                        "--procs 8 --events each --restart-time 30s --workload philly:" + jobs,
                        Library.DEBIAN_PYTHON.tiresias("1"),
                        "tiresias")
                .get(1);

        assertThat(row.get("preemptions").asInt()).isZero();
        assertThat(row.get("waitSeconds").asDouble()).isZero();
    }

    @Test
    @Tag("scheduling")
    void aSchedulerThatOnlyPreemptsOrWaitsEndsTheRun() throws Exception {
        Path jobs =
                Files.writeString(directory.resolve("two.csv"), "num_gpu,submit_time,duration\n1,0,9000\n1,0,9000\n");
        String swaps =
                "[round.preempt(job) for job in round.preemptible] + [round.place(round.jobs[0].tasks[0], round.nodes[0]), round.wake_after(1)]";

        for (String body : List.of("round.wake_after(5000)", swaps)) {
            assertThat(simulate("--procs 1 --workload philly:" + jobs, python(body))
                            .err())
                    .contains("no job makes progress");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "DEBIAN_PYTHON"})
    @Tag("scheduling")
    void theExamplesWithTelemetryRunOnATrace(Library library) throws Exception {
        Path jobs = Files.writeString(directory.resolve("one.csv"), "num_gpu,submit_time,duration\n8,0,1000000\n");
        // The only node is hot from 100 s. That reading is too old at 160 s, but only the next one causes a round.
        Path readings = Files.writeString(
                directory.resolve("readings.csv"),
                "Time;Node;Temperature;free_gbps\r\n400;node-00000;60;\r\n\r\n100;node-00000;90;200\r\n");
        String options = "--procs 8 --restart-time 30s --workload philly:" + jobs + " --telemetry " + readings;

        JsonNode cooled =
                rows(options, library.byTelemetry("cooling"), "cooling").get(1);
        assertThat(cooled.get("preemptions").asInt()).isOne();
        assertThat(cooled.get("makespanSeconds").asInt()).isEqualTo(1_000 + 300 + 30);
        assertThat(rows(options, library.byTelemetry("bandwidth"), "bandwidth")
                        .get(1)
                        .get("makespanSeconds")
                        .asInt())
                .isEqualTo(1_000);

        Files.writeString(readings, "time,node,load\n0,gpu-7,1\n");
        assertThat(simulate(options, library.byTelemetry("cooling")).err()).contains("gpu-7", "such as node-00000");
        Files.writeString(readings, "time,node,power\n0,node-00000,700\n");
        assertThat(simulate(options, library.byTelemetry("cooling")).err()).contains("readings.csv:2: power", "0-200");
        Files.writeString(readings, "time,node,load,temprature,\n0,node-00000,1,90,\n");
        assertThat(simulate(options, library.byTelemetry("cooling")).err())
                .contains("readings.csv:1: column", "temprature", "temperature");
    }

    @Test
    void theExamplesWithTelemetryHaveAtMostTwentyFiveLines() throws IOException {
        for (String name : List.of("bandwidth", "cooling")) {
            assertThat(Files.readAllLines(Repository.file("conf/examples/scheduler/" + name + ".py")))
                    .hasSizeLessThanOrEqualTo(25);
        }
    }

    @Test
    void theRackSchedulerHasAtMostFiftyLines() throws IOException {
        assertThat(Files.readAllLines(Repository.file("conf/examples/scheduler/rack_pack.py")))
                .hasSizeLessThanOrEqualTo(50);
    }

    @Test
    void theManualBeginsWithTheExample() throws IOException {
        String example = Files.readString(Repository.file("conf/examples/scheduler/best_fit.py"));
        assertThat(example.lines()).hasSizeLessThan(50);
        assertThat(Files.readString(Repository.file("docs/use/embedding.md")))
                .contains("```python\n" + example + "```");
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "DEBIAN_PYTHON"})
    @Tag("scheduling")
    void aStrictQueueGetsTheFiguresOfTheBuiltInOne(Library library) throws Exception {
        Path swf = write("jobs.swf", "; MaxProcs: 100", 60, job -> {
            int processors = 1 + job * 37 % 90;
            return (job + 1) + " " + job / 2 * 50 + " 0 " + (10 + job * 13 % 70) + " " + processors + " -1 -1 "
                    + processors + " 100 -1 1 " + job % 3 + " 1 -1 -1 -1 -1 -1";
        });
        for (String workload : List.of("swf:" + swf + " --events each", "philly:" + gpuJobs() + " --procs 20")) {
            List<JsonNode> rows = rows("--policy fcfs --backfill none --workload " + workload, library.fifo(), "fifo");
            assertThat(rows.get(0).get("waitSeconds").asDouble()).isPositive();
            assertThat(rows.stream()
                            .map(row -> ((ObjectNode) row).remove("model").asText()))
                    .containsExactly("simple", "external");
            assertThat(rows.get(1)).isEqualTo(rows.get(0));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA", "CURRENT_PYTHON"})
    @Tag("scheduling")
    void theBuiltInPlacerKeepsGangsInOneDomain(Library library) throws Exception {
        Path nodes = write("nodes.yaml", "nodes:", 4, node -> """
                - name: n%d
                  spec: {domains: [{level: rack, name: r%d}], devices: [%s]}""".formatted(
                        node,
                        node % 2,
                        IntStream.range(0, 8)
                                .mapToObj(ordinal -> "{ordinal: " + ordinal + ", kind: GPU}")
                                .collect(Collectors.joining(", "))));
        JsonNode row = rows(
                        "--workload philly:" + gpuJobs() + " --cluster nodes:" + nodes + " --pack rack --required",
                        library.bestFit(),
                        "best-fit")
                .get(1);
        assertThat(row.get("jobs").asInt()).isEqualTo(60);
        assertThat(row.get("gangs").asInt()).isEqualTo(55);
        assertThat(row.get("gangsInOneDomain").asDouble()).isOne();
    }

    @Test
    @Tag("scheduling")
    void bothLanguagesPackPodsAlike() throws Exception {
        Path nodes = write(
                "nodes.csv",
                "sn,cpu_milli,memory_mib,gpu,model",
                12,
                node -> "n" + node + "," + (16 + node % 3 * 16) * 1000 + ",65536," + (2 << node % 3) + ",M" + node % 2);
        Path pods = write(
                "pods.csv",
                "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec",
                70,
                pod -> "p" + pod + "," + (500 + pod * 1_370 % 9_000) + "," + (1 + pod % 7) * 2_048 + ","
                        + (pod % 3 == 0 ? 1 + pod % 2 + ",1000," : "1," + (100 + pod * 130 % 800) + ",")
                        + (pod % 5 == 0 ? "M1" : ""));
        String options = "--policy bestfit --seeds 1-1 --cluster openb:" + nodes + " --workload openb:" + pods;
        JsonNode java = rows(options, Library.JAVA.bestFit(), "best-fit").get(1);
        assertThat(java.get("placed").asInt()).isBetween(30, java.get("arrived").asInt() - 1);
        assertThat(rows(options, Library.DEBIAN_PYTHON.bestFit(), "best-fit").get(1))
                .isEqualTo(java);
    }

    @Test
    @Tag("scheduling")
    void aSchedulerThatFailsEndsTheRun() throws Exception {
        String options = "--procs 20 --workload philly:" + gpuJobs();
        assertThat(simulate(options, List.of("sh", "-c", "exit 3")).err())
                .contains("exited with code 3 without connecting");
        assertThat(simulate("--workload nextflow:none", List.of("true")).err())
                .contains("--scheduler: not for workloads");
        assertThat(simulate(options, python("1 / 0")).err()).contains("exited with code 1 during the run");
        InProcessSsctl.Result idle = simulate(options, python("None"));
        assertThat(idle.err()).contains("left 60 jobs pending");
        assertThat(idle.exitCode()).isNotZero();
    }

    private List<String> python(String body) throws IOException, InterruptedException {
        Path file = Files.writeString(
                directory.resolve("mine.py"),
                "from surestate.scheduler import run\nrun('mine', lambda round: " + body + ")\n");
        return Library.DEBIAN_PYTHON.python(file.toString());
    }

    @Test
    @Tag("scheduling")
    void bestFitInPythonComesOutAsPublished() throws Exception {
        Path nodes = DATA.resolve("openb/openb_node_list_gpu_node.csv");
        Path pods = DATA.resolve("openb/openb_pod_list_default.csv");
        assumeTrue(
                Files.isReadable(nodes) && Files.isReadable(pods),
                "skipped: no openb trace (expected: in the directory openb of -Dsurestate.data)");
        List<JsonNode> rows = rows(
                "--policy bestfit --seeds 42-51 --cluster openb:" + nodes + " --workload openb:" + pods,
                Library.CURRENT_PYTHON.bestFit(),
                "best-fit");
        System.out.println(rows);
        assertThat(rows.get(1).at("/allocationPercent/mean").asDouble()).isCloseTo(93.08, within(0.3));
    }
}

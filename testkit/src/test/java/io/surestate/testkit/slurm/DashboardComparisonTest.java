package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.access.RealSlurm;
import io.surestate.testkit.cluster.UserShell;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code dashboard-workload} on real Slurm and on Surestate, and compares what dashboards show. It leaves out
 * ids, times and measured use. The directory of the checkouts also has {@code python}, an environment with the tools' libraries, and
 * each exporter is built as {@code exporter} in its checkout.
 */
@Tag("slurm")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DashboardComparisonTest {
    private static final String CONF = """
            NodeName=n[1-2] NodeHostname=n[1-2] NodeAddr=127.0.0.1 Port=[17001-17002] CPUs=2 RealMemory=6144 Gres=gpu:h100:4
            PartitionName=all Nodes=ALL Default=YES
            Licenses=solver:4
            """;

    /** These metrics depend on the moment, or on how the scheduler is built. */
    private static final String MEASURED =
            "\\w*(rpc|duration|timestamp|load|free_mem|mem_free|thread|cycle|backfill|fairshare|slurm_info).*|slurm_mem_alloc .*";

    private static final String CHECKOUTS = System.getenv().getOrDefault("SURESTATE_PORTALS", "");
    private static final String PYTHON = CHECKOUTS + "/python/bin/python";

    private Optional<RealSlurm> slurm = Optional.empty();
    private Optional<SlurmSite> site = Optional.empty();
    private Path root;

    @BeforeAll
    void runTheWorkloadOnBoth(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        Checkouts.of("python", PYTHON);
        root = directory;
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path real = Files.createDirectory(root.resolve("real"));
        Files.writeString(real.resolve("gres.conf"), "Name=gpu Type=h100 File=/run/gpu[0-3]\n");
        slurm = Optional.of(new RealSlurm(
                real, CONF, "sacctmgr -i add account research\nsacctmgr -i add user root account=research\n"));
        site = Optional.of(new SlurmSite(root));
        for (String node : List.of("n1", "n2")) {
            String devices = IntStream.range(0, 4)
                    .mapToObj(n -> "{ordinal: %d, kind: GPU, vendor: NVIDIA, model: H100, hardwareId: GPU-%s-%d}"
                            .formatted(n, node, n))
                    .collect(Collectors.joining(", "));
            Path plugin = UserShell.script(root.resolve("gpus-" + node), "echo 'devices: [" + devices + "]'");
            site.get().addAgentConfig(node, "discovery: {plugins: ['%s']}".formatted(plugin));
        }
        site.get().startNodes(2);
        for (String name : List.of("on-slurm", "on-surestate")) {
            Files.copy(
                    Repository.file("testkit/src/test/workflows/dashboard-workload"),
                    Files.createDirectory(root.resolve(name)).resolve("workload"));
        }
        onSlurm("submit_jobs");
        onSurestate("admin ssctl consumables set licenses/solver 4; submit_jobs");
    }

    @AfterAll
    void end() {
        site.ifPresent(SlurmSite::close);
        slurm.ifPresent(RealSlurm::close);
    }

    @Test
    void vpensosExporter() throws Exception {
        compareMetrics(
                "vpenso/prometheus-slurm-exporter", "-listen-address", "slurm_cpus_alloc 3", "slurm_queue_pending 4");
    }

    @Test
    void rivosincsExporter() throws Exception {
        compareMetrics(
                "rivosinc/prometheus-slurm-exporter",
                "-slurm.collect-limits -web.listen-address",
                "slurm_cpus_total 4");
    }

    @Test
    void sckyzosExporter() throws Exception {
        compareMetrics(
                "SckyzO/slurm_exporter",
                "--command.timeout 3m --web.listen-address",
                "slurm_gpus_alloc 5",
                "slurm_license_used{license=\"solver\"} 2",
                "slurm_scheduler_jobs_submitted 14");
    }

    @Test
    void reportseff() throws Exception {
        compare(
                "PYTHONPATH=%s/src %s -c 'from reportseff.console import main; main()' -p -u $USER --format JobName,State,ReqMem,AllocCPUS,NNodes,CPUEff,MemEff | cut -d'|' -f1-5"
                        .formatted(Checkouts.of("reportseff", PYTHON), PYTHON),
                Stream::of,
                "failed|FAILED|512M|1|1",
                "train|RUNNING|1G|2|2");
    }

    @Test
    void slurmGpustat() throws Exception {
        compare(
                "%s %s/slurm_gpustat/slurm_gpustat.py --color 0 --verbose"
                        .formatted(PYTHON, Checkouts.of("slurm_gpustat", PYTHON)),
                Stream::of,
                "alice 5 h100: 5");
    }

    /** Of a node's line, the load, the free memory and the jobs' ids are left out. Each job becomes a line. */
    @Test
    void pestat() throws Exception {
        compare(
                "pestat " + Checkouts.of("Slurm_tools", "/usr/bin/gawk"),
                line -> Stream.of(line.replaceAll(" [0-9]+\\.[0-9]+\\*? ([0-9]+) [0-9]+\\*?", " $1")
                        .replace(" *", "")
                        .split("( \\|)? [0-9]+ (?=alice)", -1)),
                "n1 all* alloc 2 2 6144 4/3",
                "alice gpu=4");
    }

    /** Slurm ignores the time zone in the window that slurm_monitor asks for, so its figures of jobs are not compared. */
    @Test
    void gcm() throws Exception {
        String compared = "slurm_monitor cluster (nodes_(?!pending)|total_).*"
                + "|slurm_job_monitor \\w+ (CPUS|NODES|GPUS_|NUM_GPUS|MEMORY|MIN_|STATE|REASON|TRES_|TIME_LIMIT).*"
                + "|sacct_running (train|infer) (Alloc|Req|NCPUS|NNodes|NodeList|State|Timelimit|Comment|Reservation ).*"
                + "|scontrol cluster (Tres|Total|Nodes).*";
        compare(
                "PYTHONPATH=%s:%s gcm %s"
                        .formatted(Checkouts.of("gcm", PYTHON), Checkouts.of("clusterscope", PYTHON), PYTHON),
                line -> Stream.of(line).filter(value -> value.matches(compared)),
                "slurm_monitor cluster total_gpus_alloc 5",
                "slurm_job_monitor waiting TRES_GPUS_ALLOCATED 8",
                "sacct_running train AllocCPUS 2",
                "scontrol cluster TresGRESGPU 8");
    }

    @Test
    void jobstats() throws Exception {
        compare(
                "PYTHONPATH=%s jobstats %s".formatted(Checkouts.of("jobstats", PYTHON), PYTHON),
                Stream::of,
                "train RUNNING 2 2 4 1G 30 billing=2,cpu=2,gres/gpu=4,mem=1G,node=2 True");
    }

    private void compareMetrics(String name, String options, String... expected) throws Exception {
        String exporter = "%s/%s/exporter".formatted(CHECKOUTS, name);
        Checkouts.of(name, exporter);
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        compare(
                "scrape %d %s %s 127.0.0.1:%d".formatted(port, exporter, options, port),
                line -> Stream.of(line).filter(metric -> metric.startsWith("slurm_") && !metric.matches(MEASURED)),
                expected);
    }

    /** Both must show the same lines, and the expected ones among them. */
    private void compare(String command, Function<String, Stream<String>> kept, String... expected) throws Exception {
        Function<List<String>, List<String>> shown = lines -> lines.stream()
                .map(line -> line.replaceAll("\\broot\\b", "alice")
                        .replaceAll("\\s+", " ")
                        .strip())
                .flatMap(kept)
                .toList();
        assertThat(shown.apply(onSurestate(command)))
                .containsExactlyInAnyOrderElementsOf(shown.apply(onSlurm(command)))
                .contains(expected);
    }

    private List<String> onSlurm(String command) throws IOException {
        Path project = root.resolve("on-slurm");
        Files.writeString(project.resolve("session"), "export USER=root\n" + script(command));
        slurm.orElseThrow().succeed("cd '%s'; timeout 600 bash -e session >printed".formatted(project));
        return Files.readAllLines(project.resolve("printed"));
    }

    private List<String> onSurestate(String command) throws Exception {
        return site.orElseThrow().run(root.resolve("on-surestate"), script(command));
    }

    private static String script(String command) {
        return "set -o pipefail\n. ./workload\n" + command + "\n";
    }
}

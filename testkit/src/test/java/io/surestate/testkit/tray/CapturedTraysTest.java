package io.surestate.testkit.tray;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.Nic;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NumaNode;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.tray.Tray.Setup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs a real agent, a server and {@code ssctl node test} on a stand-in of each captured tray. */
@Tag("agent")
class CapturedTraysTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final long GIGABIT = 1_000_000_000;

    /**
     * Says what must be found on a tray.
     *
     * @param linkGigabytes is the published bandwidth between two GPUs in one direction
     * @param nics counts the NICs by their kind and their speed in Gb/s
     * @param ports is the row of the RDMA ports in the output of {@code node test}
     */
    record Expected(Tray tray, int cpus, long linkGigabytes, Map<String, Long> nics, String ports) {
        @Override
        public String toString() {
            return tray.name();
        }
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private ProcessCluster cluster;
    private Api api;
    private InProcessSsctl ssctl;

    static Stream<Expected> trays() {
        return Stream.of(
                new Expected(Trays.GB200, 144, 900, Map.of("rdma 400", 4L, "plain 100", 1L), "4|4"),
                new Expected(
                        Trays.GB300_INFINIBAND, 144, 900, Map.of("rdma 800", 4L, "rdma 400", 2L, "plain 0", 1L), "6|6"),
                new Expected(
                        Trays.GB300_ROCE,
                        144,
                        900,
                        Map.of("rdma 200", 1L, "rdma 0", 5L, "plain 200", 16L),
                        "1 (mlx5_8:1); 5 disabled|1 (mlx5_8:1)"),
                new Expected(Trays.VERA_RUBIN, 352, 1_800, Map.of("rdma 200", 8L, "rdma 400", 4L), "12|12"));
    }

    @BeforeEach
    void startServer() throws Exception {
        assumeTrue(
                new ProcessBuilder(
                                        "unshare",
                                        "--mount",
                                        "--pid",
                                        "--fork",
                                        "--mount-proc",
                                        "test",
                                        "-d",
                                        "/proc/driver")
                                .start()
                                .waitFor()
                        == 0,
                "needs root, and mount and PID namespaces");
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        cluster = ProcessCluster.withEmbeddedServers(layout);
        api = Api.of(layout);
        ssctl = new InProcessSsctl(
                directory, Map.of("SSCTL_SERVER", layout.endpoint(0).toString()));
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            api.close();
            cluster.close();
        }
    }

    @Tag("smoke")
    @ParameterizedTest
    @MethodSource("trays")
    void aTrayIsDiscoveredAndPasses(Expected expected) throws IOException {
        String report = accept(expected, Setup.PLAIN);

        assertThat(report).contains("|devices|4 " + expected.tray().gpus().model() + "|4|ok");
        assertThat(report.contains("NVreg_CoherentGPUMemoryMode=driver"))
                .as(report)
                .isEqualTo(expected.tray().numaMode());
        assertThat(report.contains("switchdev"))
                .as(report)
                .isEqualTo(expected.tray().equals(Trays.GB300_ROCE));
        assertThat(report).doesNotContain("NCCL_MNNVL_ENABLE");
    }

    @ParameterizedTest
    @MethodSource("trays")
    void soIsOneWithMigInstances(Expected expected) throws IOException {
        Tray tray = expected.tray();
        String report = accept(expected, Setup.MIG);

        assertThat(node(tray.name()).getSpec().getDevicesList())
                .filteredOn(device -> device.getParentPlusOne() > 0)
                .hasSize(2)
                .extracting(Device::getParentPlusOne, Device::getPartition, Device::getMemoryBytes)
                .containsOnly(tuple(
                        1,
                        tray.gpus().instance().profile(),
                        tray.gpus().instance().mebibytes() << 20));
        assertThat(report).contains(tray.gpus().instance().profile() + "|5|ok");
    }

    @ParameterizedTest
    @MethodSource("trays")
    void soIsOneBesideTheDraDriver(Expected expected) throws IOException {
        assertThat(accept(expected, Setup.DRA)).contains("|multi-node nvlink|", "NCCL_MNNVL_ENABLE=0");
    }

    @Test
    void traysWithABrokenFabricOrGpuFailTheTestOfTheirDomainByName() throws IOException {
        Tray tray = Trays.VERA_RUBIN;
        List<String> rack = List.of("good-1", "good-2", "bank", "unregistered");
        for (String name : rack) {
            prepare(name, tray, Setup.PLAIN);
        }
        change("bank", xml -> xml.replaceFirst("(<bank_remapper_pending>)No", "$1Yes"));
        change(
                "unregistered",
                xml -> xml.replace("Completed", "In Progress")
                        .replaceAll("(<(?:status|clusterUuid|cliqueId)>)[^<]*", "$1N/A"));
        rack.forEach(this::start);
        rack.forEach(this::awaitGpus);
        await().atMost(LIMIT).until(() -> node("bank").getStatus().getQuarantinedCount() == 1);

        InProcessSsctl.Result alone = ssctl.run("node test --domain-of good-1");
        assertThat(alone.out())
                .containsPattern("bank, devices: Device 0 is quarantined: .*bank")
                .contains("unregistered, devices: The node has the condition nvlink-fabric", "2 of 4 nodes passed");
        assertThat(alone.exitCode()).isOne();

        InProcessSsctl.Result pairs = ssctl.run("node test --pairs --domain-of good-1 -- true");
        assertThat(pairs.out())
                .containsPattern("bank +failed .*Device 0 is quarantined")
                .containsPattern("unregistered +failed .*nvlink-fabric")
                .contains("2 of 4 nodes passed");
        assertThat(pairs.exitCode()).isOne();
    }

    /** Starts the tray, checks what holds for every setup, and returns the output of {@code node test}. */
    private String accept(Expected expected, Setup setup) throws IOException {
        Tray tray = expected.tray();
        prepare(tray.name(), tray, setup);
        start(tray.name());
        NodeSpec spec = awaitGpus(tray.name());
        assertGpus(expected, spec);
        assertHost(expected, spec);
        // The agent judges a port from its third poll on. That takes a while, and the network is the same in each
        // setup.
        if (setup == Setup.MIG) {
            Path watched = cluster.agentDirectory(tray.name()).resolve("rdma-ports");
            await().atMost(LIMIT).until(() -> Files.exists(watched));
            assertThat(watched).content().doesNotContain("smi");
        }

        InProcessSsctl.Result test = ssctl.run("node test --domain-of " + tray.name() + " --expect-devices gpu:4");
        String report = test.out().replaceAll(" {2,}", "|");
        assertThat(test.exitCode()).as("%s", test).isZero();
        assertThat(report).contains("|rdma ports|" + expected.ports() + "|ok", "1 of 1 node passed");
        assertThat(node(tray.name()).getStatus().getConditionsList()).isEmpty();
        assertThat(node(tray.name()).getStatus().getQuarantinedList()).isEmpty();
        return report;
    }

    private static void assertGpus(Expected expected, NodeSpec spec) {
        Tray.Gpus gpus = expected.tray().gpus();
        assertThat(spec.getDevicesList())
                .filteredOn(device -> device.getParentPlusOne() == 0)
                .extracting(Device::getModel, Device::getPciAddress, Device::getMemoryBytes, Device::getNumaNode)
                .containsExactlyElementsOf(Tray.gpuIndexes()
                        .mapToObj(
                                gpu -> tuple(gpus.model(), gpus.addresses().get(gpu), gpus.mebibytes() << 20, gpu / 2))
                        .toList());
        assertThat(spec.getLinksList())
                .hasSize(6)
                .extracting(link -> link.getType(), link -> link.getBitsPerSecond())
                .containsOnly(tuple("NVLINK", expected.linkGigabytes() * 8 * GIGABIT));
        assertThat(Supernodes.nvlinkDomain(spec)).isEqualTo(Tray.CLUSTER_UUID + "." + gpus.clique());
    }

    private static void assertHost(Expected expected, NodeSpec spec) {
        long ram = expected.tray().sockets().stream()
                .mapToLong(socket -> socket.mebibytes() << 20)
                .sum();
        assertThat(spec.getMemoryBytes()).isEqualTo(ram - ram / 20);
        assertThat(spec.getCountablesList()).isEmpty();
        assertThat(spec.getNumaList())
                .extracting(NumaNode::getId, NumaNode::getCoreIdsCount)
                .containsExactly(tuple(0, expected.cpus() / 2), tuple(1, expected.cpus() / 2));
        assertThat(spec.getNicsList().stream()
                        .collect(Collectors.groupingBy(CapturedTraysTest::kind, Collectors.counting())))
                .isEqualTo(expected.nics());
    }

    private static String kind(Nic nic) {
        return (nic.getRdma() ? "rdma " : "plain ") + nic.getBitsPerSecond() / GIGABIT;
    }

    /** The agent uses no cgroups, since this kernel lacks the tray's cores. */
    private void prepare(String name, Tray tray, Setup setup) throws IOException {
        Path root = directory.resolve(name);
        cluster.useWrapper(name, new TrayFiles(tray, setup, new FileTree(root)).write());
        Files.writeString(directory.resolve(name + ".yaml"), """
                clusterId: %s
                nodeName: %s
                address: 127.0.0.1
                servers: ["%s"]
                dataDir: %s
                discovery: {programPath: "%5$s/bin:/usr/bin:/bin"}
                drivers: {controlGroups: "OFF", pinCores: false}
                containers: {cdiDirectories: ["%5$s/cdi"]}
                """.formatted(
                ClusterLayout.CLUSTER_ID, name, cluster.layout().endpoint(0), cluster.agentDirectory(name), root));
    }

    private void change(String name, UnaryOperator<String> edit) throws IOException {
        Path answer = directory.resolve(name).resolve("answers/-q -x");
        Files.writeString(answer, edit.apply(Files.readString(answer)));
    }

    private void start(String name) {
        cluster.startAgentFrom(directory.resolve(name + ".yaml"), name);
    }

    private NodeSpec awaitGpus(String name) {
        await().atMost(LIMIT)
                .failFast(() -> assertThat(cluster.process(name).isAlive())
                        .as(cluster::logs)
                        .isTrue())
                .ignoreExceptions()
                .until(() -> {
                    Node node = node(name);
                    return node.getStatus().getState() == NodeState.NODE_STATE_READY
                            && node.getSpec().getDevicesCount() > 0;
                });
        return node(name).getSpec();
    }

    private Node node(String name) {
        return api.node(name).getNode();
    }
}

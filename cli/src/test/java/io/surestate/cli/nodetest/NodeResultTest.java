package io.surestate.cli.nodetest;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.PoolPhase;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code node test} makes of a probe's output, on a node with two GPUs and two RDMA adapters. */
class NodeResultTest {
    private static final String HEALTHY = """
            file|/dev/nvidia0|OK
            file|/dev/nvidia1|OK
            file|/dev/nvidia-uvm|OK
            file|/dev/nvidia-uvm-tools|MISSING
            library|libcuda.so.1
            cuda|0
            library|libibverbs.so.1
            verbs|mlx5_0|OK
            verbs|mlx5_1|OK
            port|mlx5_0|1|4: ACTIVE|5: LinkUp
            port|mlx5_1|1|4: ACTIVE|5: LinkUp
            port|mlx5_1|2|1: DOWN|3: Disabled
            locked|unlimited
            shm|rw,nosuid,nodev
            limit|2147483648
            mems|0-2
            gpu-numa|0000:01:00.0|Node: 2
            gpu-numa|0001:01:00.0|Node: -1
            end
            """;

    private final Node.Builder node = Node.newBuilder().setName("gpu-1");
    private final NodeUsage.Builder usage =
            NodeUsage.newBuilder().setMemoryBytesFree(1L << 40).setDevicesFree(2);

    NodeResultTest() {
        NodeSpec.Builder spec = node.getSpecBuilder().setMemoryBytes(1L << 40);
        for (int i = 0; i < 2; i++) {
            spec.addNumaBuilder().setId(i).setMemoryBytes(1L << 39);
            spec.addNicsBuilder().setName("ib" + i).setRdma(true);
            spec.addDevicesBuilder()
                    .setOrdinal(i)
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setVendor("NVIDIA")
                    .setModel("H100")
                    .setPciAddress("000" + i + ":01:00.0")
                    .addAllFiles(List.of("/dev/nvidia" + i, "/dev/nvidia-uvm", "/dev/nvidia-uvm-tools"));
        }
    }

    private TestedNode tested() {
        return TestedNode.of(node.build(), usage.build(), List.of(), true);
    }

    private Job job() {
        return ProbeJob.of("probe", tested(), new ProbeJob.Options("/image", List.of(), Duration.ofMinutes(1)), 0);
    }

    private NodeResult result(String output) {
        return NodeResult.of(tested(), job(), ProbeOutput.parse(output.replace('|', '\t')));
    }

    private static List<Comparison> failed(NodeResult result) {
        return result.comparisons().stream().filter(line -> !line.passed()).toList();
    }

    @Test
    void aHealthyNodePasses() {
        assertThat(NodeResult.text(List.of(result(HEALTHY))).replaceAll(" {2,}", "|"))
                .isEqualTo("""
                NODE|CHECK|NODE OFFERS|TASK CAN USE|RESULT
                gpu-1|devices|2 H100|2|ok
                gpu-1|driver library|libcuda.so.1|libcuda.so.1|ok
                gpu-1|cuda|starts|starts|ok
                gpu-1|rdma ports|2 (mlx5_0:1, mlx5_1:1); 1 disabled|2 (mlx5_0:1, mlx5_1:1)|ok
                gpu-1|rdma library|libibverbs.so.1|libibverbs.so.1|ok
                gpu-1|locked memory|unlimited|unlimited|ok
                gpu-1|shared memory|at least 8Gi|half of the RAM|ok
                gpu-1|memory limit|2Gi|2Gi|ok
                gpu-1|numa nodes|0,1,2|0,1,2|ok
                gpu-1|gpu memory|NUMA nodes|what the page cache leaves|warning

                gpu-1, gpu memory: Page cache of the host and of earlier tasks can fill the GPUs' memory. Load the nvidia module with NVreg_CoherentGPUMemoryMode=driver.
                gpu-1: There was nothing to compare the number of devices with. Give --expect-devices.

                1 of 1 node passed
                """);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            nvidia1|OK;              nvidia1|FORBIDDEN;   devices;        Add the account to the file's group
            nvidia-uvm|OK;           nvidia-uvm|MISSING;  devices;        /dev/nvidia-uvm is missing
            library|libcuda.so.1;    '';                  driver library; containers.cdiDirectories
            cuda|0;                  cuda|802;            cuda;           nvidia-fabricmanager
            mlx5_1|OK;               mlx5_1|FILTERED;     rdma ports;     drivers.rdma
            mlx5_1|OK;               mlx5_1|MISSING;      rdma ports;     drivers.rdma
            verbs|mlx5_1|OK;         '';                  rdma ports;     modprobe ib_uverbs
            mlx5_1|1|4: ACTIVE;      mlx5_1|1|2: INIT;    rdma ports;     subnet manager
            library|libibverbs.so.1; '';                  rdma library;   in the image
            locked|unlimited;        locked|8192;         locked memory;  LimitMEMLOCK
            nosuid,nodev;            size=65536k;         shared memory;  remount
            shm|rw,nosuid,nodev;     '';                  shared memory;  writable tmpfs
            limit|2147483648;        limit|max;           memory limit;   drivers.controlGroups
            mems|0-2;                mems|0,1;            numa nodes;     cpuset.mems
            """)
    void eachDifferenceHasItsRemedy(String healthy, String broken, String check, String remedy) {
        NodeResult result = result(HEALTHY.replace(healthy, broken));

        assertThat(result.passed()).isFalse();
        assertThat(failed(result)).extracting(Comparison::check).containsExactly(check);
        assertThat(failed(result).get(0).remedies()).singleElement().asString().contains(remedy);
    }

    @Test
    void devicesOfOtherTenantsAreLeftOut() {
        usage.setDevicesFree(1);
        NodeResult result =
                result(HEALTHY.replace("nvidia0|OK", "nvidia0|MISSING").replace("mems|0-2", "mems|0-1"));

        assertThat(job().getSpec().getGroups(0).getResources().getDevices(0).getCount())
                .isOne();
        assertThat(result.passed()).isTrue();
        assertThat(result.comparisons().get(0).usable()).isEqualTo("1 (1 busy, not tested)");

        usage.setDevicesFree(0);
        assertThat(failed(result(HEALTHY)).get(0).remedies())
                .singleElement()
                .asString()
                .contains("none was tested");
    }

    @Test
    void withheldDevicesAreNotRequestedAndTheirReasonIsTheRemedy() {
        node.getStatusBuilder().addConditionsBuilder().setName("cdi").setReason("run nvidia-ctk");

        assertThat(job().getSpec().getGroups(0).getResources().getDevicesList()).isEmpty();
        assertThat(failed(result(HEALTHY)).get(0).remedies())
                .containsExactly("The node has the condition cdi: run nvidia-ctk.");
    }

    @Test
    void theQuarantineOfAGpuFailsTheNodeAlsoIfItHasPartitionsOrIsGone() {
        node.getSpecBuilder()
                .addDevices(
                        node.getSpec().getDevices(0).toBuilder().setOrdinal(2).setParentPlusOne(1));
        usage.setDevicesFree(1);
        for (int ordinal : List.of(0, 7)) {
            node.getStatusBuilder()
                    .clearQuarantined()
                    .addQuarantinedBuilder()
                    .setOrdinal(ordinal)
                    .setReason("is lost");

            assertThat(failed(result(HEALTHY)))
                    .flatExtracting(Comparison::remedies)
                    .containsExactly("Device " + ordinal + " is quarantined: is lost. Reset or replace it.");
        }
    }

    @Test
    void aBrokenFabricIsNamedAlsoWhereNoJobRuns() {
        node.getStatusBuilder().setState(NodeState.NODE_STATE_READY).getCordonBuilder();
        node.getStatusBuilder().addConditionsBuilder().setName("nvlink-fabric").setReason("no partition");
        String fault = "The node has the condition nvlink-fabric: no partition.";

        assertThat(NodeResult.text(List.of(NodeResult.notRun(tested(), "", "The node is cordoned."))))
                .contains("gpu-1, devices: " + fault);
        assertThat(PairOutcome.withoutRun(
                                tested(),
                                new DeviceInventory(List.of(), List.of(), Set.of()),
                                new Privileges(true, Set.of()))
                        .orElseThrow())
                .extracting(PairOutcome::result, PairOutcome::reason)
                .containsExactly(PairSearch.Result.FAILED, fault);
    }

    @Test
    void aNodeThatLacksLinksFails() {
        node.getStatusBuilder()
                .addConditionsBuilder()
                .setName("inactive-links/nvidia-smi")
                .setReason("device 2: it has only 9 of its 18 NVLinks");

        assertThat(NodeResult.text(List.of(result(HEALTHY))))
                .containsPattern("nvlinks .* FAILED")
                .contains("9 of its 18", "0 of 1 node passed");
    }

    @Test
    void aDegradedNodePassesWithAWarning() {
        node.getStatusBuilder()
                .addConditionsBuilder()
                .setName("degraded/nvidia-smi")
                .setReason("too hot");

        assertThat(NodeResult.text(List.of(result(HEALTHY))))
                .containsPattern("degraded/nvidia-smi .* warning")
                .contains("too hot", "1 of 1 node passed");
    }

    @Test
    void onlyADeviceBesideOneWithVerbsManagesPlanes() {
        String planes = HEALTHY + "adapter|mlx5_0|/pci/0|physical\nport|smi0|1|4: ACTIVE|5: LinkUp\nadapter|smi0|";

        assertThat(result(planes + "/pci/0|physical").passed()).isTrue();
        assertThat(result(planes + "/pci/9|physical").passed()).isFalse();
    }

    @Test
    void aCardInSwitchdevModeNeedsAnActiveVirtualFunction() {
        String card = HEALTHY + "raw-port|rail0|18|4: ACTIVE|5: LinkUp\nadapter|mlx5_1|/pci/1|";

        assertThat(NodeResult.text(List.of(result(card + "physical"))))
                .contains("for each of rail0", "1 of 1 node passed");
        assertThat(NodeResult.text(List.of(result(card + "virtual")))).doesNotContain("rail0");
    }

    @Test
    void aCordonedNodeSaysWhyItIsSkipped() {
        Privileges admin = new Privileges(true, Set.of(node.getName()));
        node.getStatusBuilder()
                .setState(NodeState.NODE_STATE_READY)
                .getCordonBuilder()
                .setDrain(true);
        assertThat(tested().unavailable(admin)).isEmpty();
        assertThat(tested().unavailable(new Privileges(false, Set.of(node.getName())))
                        .orElseThrow())
                .contains("role admin");
        assertThat(tested().unavailable(new Privileges(true, Set.of("other"))).orElseThrow())
                .contains("--include-cordoned");
        node.getStatusBuilder().getHealthBuilder().setRepairId(7);
        assertThat(tested().unavailable(admin).orElseThrow()).contains("in repair");
        node.getStatusBuilder().getPoolMemberBuilder().setPhase(PoolPhase.POOL_PHASE_STOPPING);
        assertThat(tested().unavailable(admin).orElseThrow()).contains("switched off");
    }
}

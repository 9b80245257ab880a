package io.surestate.agent.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.cgroup.CgroupLimits;
import io.surestate.agent.discovery.GpuMemoryNodes;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.environment.RdmaAccess;
import io.surestate.agent.environment.RdmaPolicy;
import io.surestate.agent.imex.ImexDevices;
import io.surestate.api.ExpansionMemory;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.NodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemoryLimitsTest {
    private static CgroupLimits limits(DesiredTask.Builder task) {
        NodeSpec.Builder node = NodeSpec.newBuilder();
        node.addNumaBuilder().setId(0).addCoreIds(0);
        node.addNumaBuilder().setId(1).addCoreIds(1);
        node.addNumaBuilder().setId(2).setMemoryBytes(1_000);
        return Isolation.none(node::build).bounds(task.build());
    }

    @Test
    void pooledAndExpansionMemoryWidenTheLimits() {
        DesiredTask.Builder task = Tasks.shell(1, "true").toBuilder();
        task.getGroupBuilder().getResourcesBuilder().setNumaAligned(true);
        task.getAllocationBuilder()
                .getClaimBuilder()
                .setMemoryBytes(100)
                .addCoresBuilder()
                .setMilli(1_000);
        assertThat(limits(task).numaNodes()).containsExactly(0);

        task.getAllocationBuilder().getClaimBuilder().addCountablesBuilder().setName(ExpansionMemory.CONSUMABLE);
        task.getAllocationBuilder()
                .addPooledBuilder()
                .setType(FabricPoolType.FABRIC_POOL_TYPE_MEMORY)
                .setBytes(20);
        task.getAllocationBuilder()
                .addPooledBuilder()
                .setType(FabricPoolType.FABRIC_POOL_TYPE_STORAGE)
                .setBytes(3);
        task.getGroupBuilder()
                .addEnvBuilder()
                .setName("SURESTATE_POOLED_MEMORY_NUMA_NODE")
                .setValue("5");
        assertThat(limits(task).numaNodes()).containsExactly(0, 2, 5);
        assertThat(limits(task).memoryBytes()).isEqualTo(120);

        task.getAllocationBuilder().getClaimBuilder().clearMemoryBytes();
        assertThat(limits(task).memoryBytes()).as("unlimited").isZero();
    }

    /** Has two sockets, expansion memory in the NUMA node 34, and three GPUs whose memory is in the NUMA nodes 2, 10 and 18. */
    @Nested
    class WithCoherentGpus {
        private final NodeSpec.Builder node = NodeSpec.newBuilder();
        private final DesiredTask.Builder task = Tasks.shell(1, "true").toBuilder();
        private boolean isolates = true;

        @TempDir
        Path root;

        @BeforeEach
        void describe() throws IOException {
            node.addNumaBuilder().setId(0).addCoreIds(0);
            node.addNumaBuilder().setId(34).setMemoryBytes(1_000);
            for (int id : List.of(0, 1, 2, 3, 10, 18)) {
                Path directory = Files.createDirectories(root.resolve("devices/system/node/node" + id));
                Files.writeString(directory.resolve("cpulist"), id < 2 ? id + "\n" : "\n");
            }
            for (int gpu = 0; gpu < 3; gpu++) {
                node.addDevicesBuilder()
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setOrdinal(gpu)
                        .setPciAddress("000" + gpu + ":01:00.0");
                Files.createDirectories(status(gpu).getParent());
                Files.writeString(status(gpu), "Node: " + (2 + 8 * gpu) + "\nStatus: online\n");
            }
            task.getAllocationBuilder().getClaimBuilder().addCoresBuilder().setMilli(1_000);
        }

        private Path status(int gpu) {
            return root.resolve("driver/nvidia/gpus/000" + gpu + ":01:00.0/numa_status");
        }

        private void hold(int ordinal) {
            task.getAllocationBuilder()
                    .getClaimBuilder()
                    .clearDevices()
                    .addDevicesBuilder()
                    .setOrdinal(ordinal);
        }

        private Set<Integer> numaNodes(boolean aligned) {
            task.getGroupBuilder().getResourcesBuilder().setNumaAligned(aligned);
            return new Isolation(
                            Optional.empty(),
                            node::build,
                            0,
                            RdmaAccess.of(RdmaPolicy.AUTO),
                            new GpuMemoryNodes(root, root),
                            isolates,
                            ImexDevices.OF_THIS_NODE)
                    .bounds(task.build())
                    .numaNodes();
        }

        @Test
        void aTaskCanUseOnlyTheMemoryOfItsGpusAndItsPeers() {
            assertThat(numaNodes(false)).containsExactly(0, 1, 34);

            hold(1);
            assertThat(numaNodes(false)).containsExactly(0, 1, 10, 34);
            assertThat(numaNodes(true)).containsExactly(0, 10);

            task.addDevicePeersBuilder().addOrdinals(2);
            assertThat(numaNodes(false)).containsExactly(0, 1, 10, 18, 34);
            assertThat(numaNodes(true)).containsExactly(0, 10, 18);
        }

        @Test
        void withoutIsolationOnlyAnAlignedTaskIsBound() {
            isolates = false;
            hold(1);

            assertThat(numaNodes(false)).isEmpty();
            assertThat(numaNodes(true)).containsExactly(0, 10);
        }

        @Test
        void aMigInstanceCanUseTheNumaNodesThatNoWholeGpuNames() throws IOException {
            Files.delete(status(0));
            Files.createDirectory(status(0));
            node.addDevicesBuilder().setOrdinal(3).setPciAddress("0000:01:00.0").setParentPlusOne(1);

            hold(3);
            assertThat(numaNodes(true)).containsExactly(0, 2, 3);
            assertThat(numaNodes(false)).containsExactly(0, 1, 2, 3, 34);
            hold(1);
            assertThat(numaNodes(false)).containsExactly(0, 1, 10, 34);
        }

        @Test
        void aDeviceWithoutAnAddressOpensNoMemoryOfAKnownGpu() {
            node.addDevicesBuilder().setOrdinal(3).setKind(DeviceKind.DEVICE_KIND_FPGA);
            hold(3);
            assertThat(numaNodes(false)).containsExactly(0, 1, 34);

            hold(1);
            node.getDevicesBuilder(1).clearPciAddress();
            assertThat(numaNodes(false)).containsExactly(0, 1, 10, 34);
        }

        @Test
        void aContainerIsBoundAsATaskOnTheHostIs() {
            task.getGroupBuilder().setImage("/images/cuda");
            assertThat(numaNodes(false)).containsExactly(0, 1, 34);

            hold(2);
            assertThat(numaNodes(false)).containsExactly(0, 1, 18, 34);
        }

        @Test
        void nothingIsBoundIfTheDriverManagesTheMemory() throws IOException {
            hold(0);
            for (int gpu = 0; gpu < 3; gpu++) {
                Files.delete(status(gpu));
            }
            assertThat(numaNodes(false)).isEmpty();
        }
    }
}

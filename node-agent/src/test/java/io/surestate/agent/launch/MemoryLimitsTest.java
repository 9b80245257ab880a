package io.surestate.agent.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.cgroup.CgroupLimits;
import io.surestate.agent.driver.Tasks;
import io.surestate.api.ExpansionMemory;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.NodeSpec;
import org.junit.jupiter.api.Test;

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
}

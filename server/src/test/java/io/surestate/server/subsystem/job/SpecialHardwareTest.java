package io.surestate.server.subsystem.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.ExpansionMemory;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Placement;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.subsystem.scheduling.Feasibility;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Expansion memory and device capabilities, from admission to the ledger. */
class SpecialHardwareTest {
    private static final long MI = 1L << 20;

    private static BatchCluster cluster() {
        return new BatchCluster().node("plain", 8).node("special", 8, spec -> {
            spec.addNumaBuilder().setId(1).setMemoryBytes(400 * MI);
            ExpansionMemory.offer(spec);
            spec.addDevicesBuilder().setKind(DeviceKind.DEVICE_KIND_DPU).addCapabilities("overlay");
            spec.addDevicesBuilder()
                    .setOrdinal(1)
                    .setKind(DeviceKind.DEVICE_KIND_DPU)
                    .addCapabilities("overlay")
                    .addCapabilities("crypto");
            spec.getDevicesBuilderList().forEach(device -> device.setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY));
        });
    }

    private static Consumer<JobSpec.Builder> memory(long ordinary, long expansion) {
        return spec -> spec.getGroupsBuilder(0)
                .addNodeSelector("name=special")
                .getResourcesBuilder()
                .setMemoryBytes(ordinary * MI)
                .setExpansionMemoryBytes(expansion * MI);
    }

    private static Consumer<JobSpec.Builder> dpu(String capability) {
        return spec -> spec.getGroupsBuilder(0)
                .getResourcesBuilder()
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_DPU)
                .setCount(1)
                .addCapabilities(capability);
    }

    @Test
    void expansionMemoryIsLimitedAndPartOfTheNodesMemory() {
        BatchCluster cluster = cluster();
        cluster.submit("first", memory(100, 300));
        cluster.submit("more-expansion", memory(1, 101));
        cluster.submit("more-memory", memory(625, 0));
        assertThat(cluster.running()).containsExactly("first");

        cluster.cancel("more-expansion");
        cluster.cancel("more-memory");
        cluster.succeed("first");
        cluster.submit("everything", memory(1_024, 0));
        assertThat(cluster.running()).containsExactly("everything");
        cluster.assertConsistent();
    }

    @Test
    void onlyACapableDeviceIsAllocated() {
        BatchCluster cluster = cluster();
        cluster.submit("first", dpu("crypto"));
        cluster.submit("second", dpu("crypto"));
        Job never = cluster.submit("never", dpu("all-reduce"));

        assertThat(cluster.running()).containsExactly("first");
        assertThat(cluster.server.state().node("special").orElseThrow().allocations())
                .extracting(allocation -> allocation.getClaim().getDevices(0).getOrdinal())
                .containsExactly(1);
        assertThat(new Feasibility(DefaultScheduler.probing())
                        .refusal(cluster.server.state(), never)
                        .orElseThrow())
                .hasMessageContaining("capable of all-reduce");
        assertThatThrownBy(() -> cluster.submit("bad", dpu("All Reduce"))).hasMessageContaining("capabilities");
    }

    @Test
    void theLedgerRefusesADeviceWithoutTheCapability() {
        BatchCluster cluster = cluster();
        Job job = cluster.submit("never", dpu("all-reduce"));
        Placement.Builder placement = Placement.newBuilder()
                .setGroup("g")
                .setNode("special")
                .setNodeEpoch(cluster.server.node("special").getStatus().getEpoch());
        placement.getClaimBuilder().addCoresBuilder().setMilli(1_000);
        placement.getClaimBuilder().addDevicesBuilder().setMilli(1_000);
        CommitPlan.Builder commit = CommitPlan.newBuilder();
        commit.getPlanBuilder()
                .setScheduler(job.getSpec().getScheduler())
                .addGangsBuilder()
                .setJobUid(job.getUid())
                .setGeneration(job.getGeneration())
                .setAttempt(1)
                .addPlacements(placement);

        assertThat(cluster.run(Envelope.newBuilder().setCommitPlan(commit)).toString())
                .contains("1 of DPU capable of all-reduce");
        assertThat(cluster.running()).isEmpty();
    }
}

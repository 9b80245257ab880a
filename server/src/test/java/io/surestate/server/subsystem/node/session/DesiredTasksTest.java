package io.surestate.server.subsystem.node.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.v1.CheckpointSignal;
import io.surestate.api.v1.CheckpointSource;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.GangNode;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Tenant;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.server.fixture.BatchCluster;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DesiredTasksTest {
    private final BatchCluster cluster = new BatchCluster().gpuNode("n1", 4, "A100");

    @Test
    void theGraceIsTheJobsOwnOrTheDefaultOfItsKind() {
        cluster.submit("plain", spec -> {});
        cluster.submit(
                "sbatch",
                spec -> spec.addAnnotationsBuilder().setKey("slurm/job-name").setValue("x"));
        cluster.submit("own", spec -> spec.setStopGraceMillis(2_000));

        assertThat(DesiredTasks.of(new GangRanks(cluster.server.state()), "n1", StartData.NONE)
                        .getTasksList())
                .extracting(DesiredTask::getGraceMillis, DesiredTask::getGraceExplicit)
                .containsExactly(tuple(5_000L, false), tuple(30_000L, false), tuple(2_000L, true));
    }

    @Test
    void anAgentOfTheLastReleaseStartsNoTaskWithoutItsSetUpOrCheckpoint() {
        BatchCluster old = new BatchCluster().node("old", 8, "0.8.0").startingNoTasks();
        CheckpointSource source = CheckpointSource.newBuilder().setStep(2).build();
        old.submit("plain", spec -> {});
        old.submit("setup", spec -> spec.getGroupsBuilder(0).getSetupBuilder().setCommand("true"));
        old.submit(
                "resumed",
                spec -> spec.setResumeSource(source).getCheckpointBuilder().setIntervalMillis(60_000));
        old.submit(
                "reads",
                spec -> spec.getGroupsBuilder(0)
                        .addDataSetsBuilder()
                        .setName("m")
                        .setCheckpoint("a")
                        .setSource(source));

        assertThat(DesiredTasks.of(new GangRanks(old.server.state()), "old", StartData.NONE)
                        .getTasksList())
                .extracting(task -> task.getStartError().contains("too old"))
                .containsExactly(false, true, true, true);
    }

    @Test
    void noGraceExceedsTheTenantsLimitsOrMultipliesTheTimeLimit() {
        Consumer<JobSpec.Builder> patient = spec -> spec.setStopGraceMillis(3_600_000)
                .getCheckpointBuilder()
                .setIntervalMillis(60_000)
                .setSignal(CheckpointSignal.CHECKPOINT_SIGNAL_SIGUSR1);
        Tenant.Builder strict = Tenant.newBuilder().setName("strict").setWeight(1);
        strict.getLimitsBuilder().setMaxStopGraceMillis(3_000).setMaxCheckpointGraceMillis(4_000);
        Tenant.Builder lenient = Tenant.newBuilder().setName("lenient").setWeight(1);
        lenient.getLimitsBuilder().setMaxStopGraceMillis(0);
        cluster.run(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder()
                        .addResources(ConfigResource.newBuilder().setTenant(strict))
                        .addResources(ConfigResource.newBuilder().setTenant(lenient))));

        cluster.submit("unlimited", patient);
        cluster.submit("short", patient.andThen(spec -> spec.setTimeLimitMillis(5_000)));
        cluster.submit("strict", "one", patient);
        cluster.submit("lenient", "two", patient);

        assertThat(DesiredTasks.of(new GangRanks(cluster.server.state()), "n1", StartData.NONE)
                        .getTasksList())
                .extracting(
                        DesiredTask::getGraceMillis,
                        task -> task.getCheckpoint().getGraceMillis())
                .containsExactly(
                        tuple(120_000L, 600_000L),
                        tuple(30_000L, 30_000L),
                        tuple(3_000L, 4_000L),
                        tuple(3_600_000L, 600_000L));
    }

    @Test
    void aTaskGetsTheProgramOfItsVendorAndAProcessForEachGpuOfItsUnits() {
        cluster.node(
                "amd",
                64,
                spec -> IntStream.range(0, 4)
                        .forEach(ordinal -> spec.addDevicesBuilder()
                                .setOrdinal(ordinal)
                                .setKind(DeviceKind.DEVICE_KIND_GPU)
                                .setVendor("AMD")
                                .setModel("MI300")
                                .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY)));
        Envelope.Builder units = Envelope.newBuilder();
        units.getSetAcceleratorBuilder()
                .getAcceleratorBuilder()
                .setModel("MI300")
                .addUnitsBuilder()
                .setPrecision("fp16")
                .setUnits(700);
        cluster.run(units);
        cluster.startingNoTasks().submit("any", spec -> {
            TaskGroup.Builder group = spec.getGroupsBuilder(0).clearCommand();
            group.getResourcesBuilder()
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setUnits(2_000)
                    .setPrecision("fp16");
            group.addEnvBuilder().setName("PET_NPROC_PER_NODE").setValue("gpu");
            group.addEnvBuilder().setName("A").setValue("group");
            group.addVendorsBuilder().setName("nvidia").setImage("cuda:1").addCommand("on-cuda");
            group.addVendorsBuilder()
                    .setName("amd")
                    .setImage("rocm:1")
                    .addCommand("on-rocm")
                    .addEnvBuilder()
                    .setName("A")
                    .setValue("amd");
        });

        DesiredState desired = DesiredTasks.of(new GangRanks(cluster.server.state()), "amd", StartData.NONE);

        TaskGroup group = desired.getTasks(0).getGroup();
        assertThat(group.getImage() + " " + group.getCommandList()).isEqualTo("rocm:1 [on-rocm]");
        assertThat(group.getEnvList())
                .extracting(EnvVar::getName, EnvVar::getValue)
                .containsOnly(tuple("PET_NPROC_PER_NODE", "3"), tuple("A", "amd"));
        assertThat(desired.getGangs(0).getNodes(0).getGpus()).isEqualTo(3);
    }

    @Test
    void aGangWithAllDevicesKnowsTheGpusOfEachNode() {
        cluster.gpuNode("n2", 2, "H100");
        String uid = cluster.submit(
                        "a",
                        spec -> spec.getGroupsBuilder(0)
                                .setCount(2)
                                .setExclusive(true)
                                .setAllDevices(true))
                .getUid();

        assertThat(new GangRanks(cluster.server.state())
                        .of(cluster.server.state().job(uid).orElseThrow())
                        .gang()
                        .getNodesList())
                .extracting(GangNode::getName, GangNode::getGpus)
                .containsExactlyInAnyOrder(tuple("n1", 4), tuple("n2", 2));
    }
}

package io.surestate.server.subsystem.node.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.v1.CheckpointSignal;
import io.surestate.api.v1.CheckpointSource;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.GangNode;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Tenant;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.server.fixture.BatchCluster;
import java.util.function.Consumer;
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

package io.surestate.server.subsystem.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobPatch;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NodePool;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.SubmitJob;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.subsystem.job.JobSubmissions;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Jobs take whole nodes of a pool without a template, under classes that allow fewer cores than a node has, or enough. */
class UnknownHardwareTest extends PoolFixture {
    UnknownHardwareTest() {
        pool(NodePool.Builder::clearTemplate);
        limit("small", CORES - 1);
        limit("large", CORES);
    }

    private void limit(String name, int cores) {
        JobClass.Builder one = JobClass.newBuilder().setName(name).setExclusive(true);
        one.getPerUserBuilder().getAmountsBuilder().setCpuMillicores(1_000L * cores);
        cluster.run(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder()
                        .addResources(ResourceKinds.JOB_CLASS.wrap(ResourceKinds.JOB_CLASS.admit(one.build())))));
    }

    private void submit(String name, Consumer<JobSpec.Builder> more) {
        Job.Builder job = LoneServer.job(name, 1, 1_000).toBuilder();
        more.accept(job.getSpecBuilder());
        Job admitted = JobSubmissions.withDefaults(
                cluster.server.state(), JobSubmissions.admit(job.build(), "default", "anonymous"));
        cluster.run(Envelope.newBuilder().setSubmitJob(SubmitJob.newBuilder().setJob(admitted)));
    }

    @Test
    void theFirstBootCancelsTheJobsThatCouldNeverStart() {
        boots = false;
        submit("job", spec -> spec.setJobClass("small"));
        submit("array", spec -> spec.setJobClass("small").getArrayBuilder().setIndices("0-9"));
        pass(10);
        assertThat(cluster.phase("job")).isEqualTo("PENDING");

        newLeader();
        boots = true;
        pass(10);

        assertThat(cluster.server.state().jobs()).isEmpty();
        for (String name : List.of("job", "array")) {
            assertThat(cluster.phase(name)).isEqualTo("CANCELLED");
            assertThat(cluster.job(name).getStatus().getReason()).contains("the perUser of class small", "whole nodes");
        }
    }

    @Test
    void aJobRunsInItsOtherPartition() {
        submit("job", spec -> spec.setJobClass("small,large").setNotBeforeMillis(cluster.inSeconds(4 * IDLE_SECONDS)));
        submit("first", spec -> spec.setJobClass("large"));
        pass(10);
        cluster.succeed("first");
        pass(2 * IDLE_SECONDS);
        assertThat(provider.running).isEmpty();

        pass(3 * IDLE_SECONDS);

        assertThat(cluster.running()).containsExactly("job");
    }

    @Test
    void aJobThatMovesToAnotherClassIsCheckedThere() {
        boots = false;
        cluster.submit("job", spec -> {});
        cluster.run(Envelope.newBuilder()
                .setAmendJob(AmendJob.newBuilder()
                        .setTenant("default")
                        .setJob("job")
                        .setChanges(JobPatch.newBuilder().setJobClass("small"))));
        boots = true;
        pass(10);

        assertThat(cluster.phase("job")).isEqualTo("CANCELLED");
    }

    @Test
    void aLimitThatIsLoweredAfterTheCheckOnlyMakesTheJobWait() {
        submit("first", spec -> spec.setJobClass("large"));
        submit("second", spec -> spec.setJobClass("large"));
        pass(10);
        limit("large", 1);
        cluster.succeed("first");
        pass(10);
        assertThat(cluster.phase("second")).isEqualTo("PENDING");

        limit("large", CORES);
        pass(10);
        assertThat(cluster.running()).containsExactly("second");
    }

    @Test
    void theLevelBeforeStoresNothingOfIt() {
        cluster = new BatchCluster(FeatureLevels.LATE_SIZE_CHECKS - 1);
        pool(NodePool.Builder::clearTemplate);
        limit("small", 1);
        submit("job", spec -> spec.setJobClass("small"));

        assertThat(cluster.job("job").getStatus().getSizeUnchecked()).isFalse();
    }
}

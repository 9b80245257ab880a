package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.devices;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the choice of victims in situations that only one in thousands of random clusters has. */
class RarePreemptionsTest extends RackFixture {
    private static Job.Builder withPriority(int priority, Job.Builder job) {
        job.getSpecBuilder().setPriority(priority);
        return job;
    }

    private static Job.Builder inClass(String name, Job.Builder job) {
        job.getSpecBuilder().setJobClass(name);
        return job;
    }

    private void put(JobClass.Builder jobClass) {
        cluster.cluster.apply(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder()
                        .addResources(ResourceKinds.JOB_CLASS.wrap(ResourceKinds.JOB_CLASS.admit(jobClass.build())))));
    }

    @Test
    void aJobThatIsSparedForItsPriorityLeavesTheChoiceToTheNextCheapest() {
        cluster.nodes(3, "a", 4)
                .tenant("t", tenant -> tenant.setGuaranteed(devices("gpu", 8)).setPreemptLowerPriority(true));
        put(JobClass.newBuilder().setName("owner").setPriority(1));
        put(JobClass.newBuilder().setName("scavenge").addPreemptedBy("owner"));
        cluster.run(withPriority(-5, inClass("owner", job("t", "old", 1, 4, 0))));
        cluster.pass(10 * HOUR);
        cluster.run(inClass("scavenge", job("guest", "foreign", 1, 4, 0)));
        cluster.pass(HOUR);
        cluster.run(withPriority(5, inClass("scavenge", job("t", "young", 1, 4, 0))));

        cluster.run(withPriority(5, inClass("owner", job("t", "claimant", 1, 4, 0))));
        cluster.pass(MINUTE);

        assertThat(cluster.preemptions).containsExactly(List.of("claimant", "foreign"));
    }

    @Test
    void noVictimPaysForTheSpareOfAJobThatWaitsForQuota() {
        cluster.nodes(8, "a", 4)
                .tenant("lab", tenant -> tenant.setGuaranteed(devices("a", 4)).setMax(devices("a", 16)));
        cluster.tenant("t", tenant -> tenant.setParent("lab"));
        cluster.tenant("owner", tenant -> tenant.setParent("lab").setGuaranteed(devices("a", 4)));
        assertThat(run(elastic(1, gang(4)))).isEqualTo("aaaa");
        Job.Builder head = withPriority(1, job("owner", "head", 2, 4, 0));
        group(head).setSpares(1);
        cluster.run(head);
        cluster.pass(6 * MINUTE);

        Job.Builder small = job("owner", "small", 1, 4, 0);
        group(small).getResourcesBuilder().getDevicesBuilder(0).setModel("a");
        cluster.run(small);
        cluster.pass(MINUTE);

        assertThat(cluster.runningNames()).containsExactlyInAnyOrder("gang", "head", "small");
    }

    @Test
    void aReservationMovesBeforeFurtherJobsShareWhatAVictimFrees() {
        cluster.nodes(2, "a", 4).run(job("guest", "borrower", 2, 4, 10 * HOUR));
        guarantee("first", 2);
        guarantee("t", 2);
        cluster.run(withPriority(1, job("t", "head", 1, 4, HOUR)));

        cluster.submit(job("first", "claimant", 1, 2, 0));
        cluster.submit(withPriority(-1, job("t", "small", 1, 2, 0)));
        cluster.pass(MINUTE);

        assertThat(cluster.runningNames()).containsExactlyInAnyOrder("claimant", "small", "head");
    }
}

package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.START;
import static io.surestate.scheduler.cluster.TestCluster.devices;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Recurrence;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.state.Change;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PreemptionTest {
    private final TestCluster cluster =
            new TestCluster().nodes(2, "h", 8).tenant("owner", tenant -> tenant.setGuaranteed(devices("gpu", 8)));

    private static Job.Builder urgent(Job.Builder job) {
        job.getSpecBuilder().setPriority(10);
        return job;
    }

    private void startTwoBorrowersAnHourApart() {
        cluster.run(job("b", "old", 1, 8, 0));
        cluster.pass(HOUR);
        cluster.run(job("b", "young", 1, 8, 0));
        cluster.pass(MINUTE);
    }

    @Test
    void reclaimsFromTheGangThatLosesLeastWork() {
        startTwoBorrowersAnHourApart();
        cluster.run(job("owner", "mine", 1, 8, 0));
        assertThat(cluster.preemptions).containsExactly(List.of("mine", "young"));
        assertThat(cluster.runningNames()).containsExactly("old", "mine");
    }

    @Test
    void countsLostWorkFromTheLastCheckpoint() {
        startTwoBorrowersAnHourApart();
        Job.Builder saved = cluster.live("old").toBuilder();
        saved.getStatusBuilder().getCheckpointBuilder().setStep(1).setCommittedMillis(cluster.now());
        TestCluster later = new TestCluster(VirtualCluster.of(cluster.state().apply(new Change.JobPut(saved.build()))));
        later.cluster.advance(cluster.now());
        later.run(job("owner", "mine", 1, 8, 0));
        assertThat(later.preemptions).containsExactly(List.of("mine", "old"));
    }

    @Test
    void shrinksAGangAndSparesThoseThatDoNotHelp() {
        Job.Builder elastic = job("b", "elastic", 2, 7, 0);
        elastic.getSpecBuilder().getGroupsBuilder(0).setMinCount(1);
        cluster.run(elastic);
        cluster.pass(HOUR);
        cluster.run(job("b", "cheap", 1, 1, 0));
        cluster.run(job("owner", "mine", 1, 7, 0));
        cluster.pass(1_000);
        assertThat(cluster.preemptions).containsExactly(List.of("mine", "elastic"));
        assertThat(cluster.nodesOf("elastic")).hasSize(1);
        assertThat(cluster.live("elastic").getStatus().getPreemptions()).isZero();
    }

    @Test
    void evictsNothingForAJobThatWouldNotFitOrThatBorrowsItself() {
        cluster.tenant("other", tenant -> tenant.setGuaranteed(devices("gpu", 2)));
        Job.Builder spread = job("other", "protected", 2, 1, 0);
        spread.getSpecBuilder().getGroupsBuilder(0).getTopologyBuilder().setSpread("node");
        cluster.run(spread);
        cluster.run(job("b", "borrower", 2, 7, 0));
        cluster.run(job("owner", "whole-node", 1, 8, 0));
        cluster.run(urgent(job("owner", "beyond", 9, 1, 0)));
        cluster.pass(HOUR);
        assertThat(cluster.preemptions).isEmpty();
    }

    @Test
    void aGuaranteeOfOneClassReclaimsOnlyThatClass() {
        cluster.nodes(1, "a", 8).tenant("owner", tenant -> tenant.setGuaranteed(devices("a", 8)));
        Job.Builder onA = job("b", "on-a", 1, 8, 0);
        onA.getSpecBuilder().getGroupsBuilder(0).addNodeSelector("name=a-0");
        cluster.run(onA);
        cluster.pass(HOUR);
        cluster.run(job("b", "cheap", 2, 8, 0));
        cluster.run(job("owner", "mine", 1, 8, 0));
        cluster.pass(1_000);
        assertThat(cluster.preemptions).containsExactly(List.of("mine", "on-a"));
    }

    @Test
    void aSiblingReclaimsWhatAnOutsiderCannot() {
        cluster.tenant("org", tenant -> tenant.setGuaranteed(devices("gpu", 16)))
                .tenant("a", tenant -> tenant.setParent("org"))
                .tenant("b", tenant -> tenant.setParent("org").setGuaranteed(devices("gpu", 8)));
        cluster.run(job("a", "all", 2, 8, 0));
        cluster.run(job("owner", "outsider", 1, 8, 0));
        cluster.pass(MINUTE);
        assertThat(cluster.preemptions).isEmpty();
        cluster.run(job("b", "sibling", 1, 8, 0));
        assertThat(cluster.preemptions).containsExactly(List.of("sibling", "all"));
    }

    @Test
    void priorityPreemptsOnlyWithinATenantThatAllowsIt() {
        startTwoBorrowersAnHourApart();
        cluster.tenant("c", tenant -> tenant.setPreemptLowerPriority(true)).run(urgent(job("c", "foreign", 1, 8, 0)));
        cluster.run(urgent(job("b", "urgent", 1, 8, 0)));
        cluster.pass(MINUTE);
        assertThat(cluster.preemptions).isEmpty();
        cluster.tenant("b", tenant -> tenant.setPreemptLowerPriority(true)).pass(MINUTE);
        assertThat(cluster.preemptions).containsExactly(List.of("urgent", "young"));
    }

    @Test
    void priorityFreesQuotaUnderAMaximum() {
        cluster.tenant("b", tenant -> tenant.setPreemptLowerPriority(true).setMax(devices("gpu", 4)))
                .run(job("b", "low", 1, 4, 0));
        cluster.run(urgent(job("b", "urgent", 1, 4, 0)));
        cluster.pass(MINUTE);
        assertThat(cluster.runningNames()).containsExactly("urgent");
    }

    @Test
    void aRecurringReservationPreemptsIntrudersAndAdmitsOnlyJobsThatEndInTime() {
        cluster.run(job("b", "intruder", 2, 8, 0));
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName("nightly")
                .addNodes("h-0")
                .addNodes("h-1")
                .addTenants("night")
                .setStartMillis(START + HOUR)
                .setDurationMillis(8 * HOUR)
                .setRepeat(Recurrence.RECURRENCE_DAILY));
        cluster.run(job("night", "batch", 2, 8, 2 * HOUR));
        cluster.run(job("b", "too-long", 1, 8, 17 * HOUR));
        cluster.run(job("b", "by-day", 1, 8, 16 * HOUR));
        cluster.pass(72 * HOUR);
        assertThat(cluster.preemptions).containsExactly(List.of("", "intruder"));
        assertThat(Stream.of("batch", "by-day", "too-long").map(cluster::startOf))
                .containsExactly(HOUR, 9 * HOUR, -1L);
        assertThat(cluster.reason("too-long")).contains("it cannot use reservation nightly");
    }
}

package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.START;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Plan;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.estimate.Explainer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gangs wait for one of three racks of four nodes. Half of each is busy: a for one hour, b for two and c for three. */
class DomainWaitTest {
    private TestCluster cluster = new TestCluster();

    @BeforeEach
    void fragmentRacks() {
        long limit = 0;
        for (String rack : List.of("a", "b", "c")) {
            NodeSpec.Builder spec = NodeSpec.newBuilder().setMemoryBytes(1L << 30);
            spec.addNumaBuilder().addCoreIds(0);
            spec.addDomainsBuilder().setLevel("rack").setName(rack);
            spec.addDevicesBuilder().setKind(DeviceKind.DEVICE_KIND_GPU).setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY);
            IntStream.range(0, 4).forEach(node -> cluster.cluster.register(rack + node, spec.build()));
            limit += HOUR;
            Job.Builder busy = job("t", "busy-" + rack, 2, 1, limit);
            busy.getSpecBuilder().getGroupsBuilder(0).addNodeSelector("name=" + rack + "0|name=" + rack + "1");
            cluster.run(busy);
        }
    }

    private void run(String name, int tasks, Consumer<JobSpec.Builder> fields) {
        Job.Builder job = job("t", name, tasks, 1, 10 * HOUR);
        fields.accept(job.getSpecBuilder());
        cluster.run(job);
    }

    private void clusterWait(long millis) {
        Envelope.Builder command = Envelope.newBuilder();
        command.getSetQueueSettingsBuilder().getSettingsBuilder().setDomainWaitMillis(millis);
        cluster.cluster.apply(command);
    }

    private long racks() {
        return cluster.nodesOf("gang").stream()
                .map(node -> node.charAt(0))
                .distinct()
                .count();
    }

    @ParameterizedTest
    @CsvSource({
        "4, 0, 0, 0, 2",
        "4, 0, 20, 20, 2",
        "4, 0, 90, 60, 1",
        "4, 2, 90, 0, 2",
        "6, 1, 90, 60, 2",
        "2, 0, 90, 0, 1"
    })
    void startsOnFewRacksOrAtTheEndOfItsWaitAsEstimated(int tasks, int accepted, int wait, int start, int racks) {
        run("gang", tasks, spec -> spec.setDomainWaitMillis(wait * MINUTE).setMaxDomains(accepted));
        if (start > 0) {
            assertThat(explain().getExpectedStartMillis()).isEqualTo(START + start * MINUTE);
        }
        cluster.pass(2 * HOUR);
        assertThat(cluster.startOf("gang")).isEqualTo(start * MINUTE);
        assertThat(racks()).isEqualTo(racks);
    }

    private JobExplanation explain() {
        return Explainer.explain(cluster.snapshot("gang"), cluster.live("gang"));
    }

    @Test
    void eachOfEqualJobsSaysUntilWhenItWaits() {
        run("gang", 4, spec -> spec.setDomainWaitMillis(20 * MINUTE));
        run("other", 4, spec -> spec.setDomainWaitMillis(30 * MINUTE));
        assertThat(cluster.waitReason("gang")).isEqualTo("DOMAIN_WAIT");
        assertThat(cluster.reason("gang")).startsWith("it waits for one domain until 2027-01-15T08:20:00Z; ");
        assertThat(cluster.reason("other")).startsWith("it waits for one domain until 2027-01-15T08:30:00Z; ");
        JobExplanation why = explain();
        assertThat(why.getBindingConstraint()).isEqualTo("domainWait");
        assertThat(why.getSuggestion()).isEqualTo("submit it again with domainWait 0s");
        assertThat(why.getWaitsForList()).containsExactly("the end of its domainWait");
    }

    @ParameterizedTest
    @CsvSource({
        ",, 30, 0, 30",
        ", 20, 30, 0, 20",
        ", 0, 30, 0, 0",
        "40, 20, 30, 0, 40",
        "0, 20, 30, 1, 0",
        ",, 0, 1, 5",
        ",, 30, 1, 30"
    })
    void theMostSpecificWaitCounts(Long ofJob, Long ofClass, long ofCluster, int accepted, long start) {
        clusterWait(ofCluster * MINUTE);
        JobClass.Builder qos = JobClass.newBuilder().setName("q").setQos(true);
        Optional.ofNullable(ofClass).ifPresent(minutes -> qos.setDomainWaitMillis(minutes * MINUTE));
        Envelope.Builder put = Envelope.newBuilder();
        put.getPutResourcesBuilder().addResourcesBuilder().setJobclass(qos);
        cluster.cluster.apply(put);
        run("gang", 4, spec -> {
            spec.setQos("q").setMaxDomains(accepted);
            Optional.ofNullable(ofJob).ifPresent(minutes -> spec.setDomainWaitMillis(minutes * MINUTE));
        });
        cluster.pass(HOUR);
        assertThat(cluster.startOf("gang")).isEqualTo(start * MINUTE);
    }

    @Test
    void aChangedSettingReachesQueuedJobs() {
        clusterWait(HOUR);
        run("gang", 4, spec -> {});
        clusterWait(MINUTE);
        cluster.pass(HOUR);
        assertThat(cluster.startOf("gang")).isEqualTo(MINUTE);
    }

    @Test
    void theClustersWaitLeavesAGangApart() {
        clusterWait(HOUR);
        run(
                "gang",
                3,
                spec -> spec.setType(JobType.JOB_TYPE_SERVICE)
                        .getGroupsBuilder(0)
                        .getResourcesBuilder()
                        .clearDevices()
                        .setMemoryBytes(1));
        assertThat(racks()).isEqualTo(3);
    }

    @Test
    void theWaitBeginsAtTheReleaseAndOutlastsTheLeader() {
        run("gang", 4, spec -> spec.setDomainWaitMillis(20 * MINUTE).setHeld(true));
        cluster.pass(30 * MINUTE);
        Envelope.Builder release = Envelope.newBuilder();
        release.getAmendJobBuilder().setTenant("t").setJob("gang").setHeld(false);
        cluster.cluster.apply(release);
        cluster.pass(10 * MINUTE);
        cluster = new TestCluster(cluster.cluster);
        cluster.pass(15 * MINUTE);
        assertThat(cluster.startOf("gang")).isEqualTo(50 * MINUTE);
    }

    @Test
    void aRequeuedJobWaitsAgain() {
        run("gang", 4, spec -> spec.setDomainWaitMillis(10 * MINUTE));
        cluster.pass(15 * MINUTE);
        Envelope.Builder requeue = Envelope.newBuilder();
        requeue.getRequeueJobBuilder().setTenant("t").setJob("gang");
        cluster.cluster.apply(requeue);
        cluster.cluster.stop(cluster.live("gang").getUid());
        cluster.pass(15 * MINUTE);
        assertThat(cluster.startOf("gang")).isEqualTo(25 * MINUTE);
    }

    @Test
    void itsReservationIsOnFewRacksUntilTheWaitIsOver() {
        run("gang", 8, spec -> spec.setDomainWaitMillis(10 * MINUTE));
        assertThat(cluster.waitReason("gang")).isEqualTo("RESOURCES");
        assertThat(cluster.queue.reservations().all().get(0).reserved().nodes())
                .hasSize(8)
                .noneMatch(node -> node.startsWith("c"));
        cluster.pass(10 * MINUTE);
        assertThat(cluster.queue.reservations().all().get(0).start()).hasValue(START + HOUR);
    }

    @Test
    void itPreemptsForOneRack() {
        cluster.tenant("t", tenant -> tenant.setPreemptLowerPriority(true));
        run("gang", 4, spec -> spec.setDomainWaitMillis(HOUR).setPriority(1));
        cluster.pass(MINUTE);
        assertThat(cluster.preemptions).hasSize(1);
        assertThat(racks()).isEqualTo(1);
    }

    @Test
    void itDoesNotWaitForARackThatIsOutOfService() {
        run("gang", 4, spec -> spec.setDomainWaitMillis(HOUR));
        for (String node : List.of("a0", "b0", "c0")) {
            Envelope.Builder cordon = Envelope.newBuilder();
            cordon.getCordonNodeBuilder().setNode(node).setReason("repair");
            cluster.cluster.apply(cordon);
        }
        cluster.settle();
        assertThat(racks()).isEqualTo(2);
    }

    @Test
    void withoutDomainsNothingWaitsForOne() {
        cluster = new TestCluster().nodes(4, "h", 1);
        clusterWait(HOUR);
        run("gang", 3, spec -> {});
        run("other", 3, spec -> {});
        assertThat(cluster.runningNames()).containsExactly("gang");
        assertThat(cluster.reason("other")).doesNotContain("domain");
    }

    @Test
    void aGangThatIsOnlyRecognizedAsAServiceWaits() {
        clusterWait(HOUR);
        run("gang", 3, spec -> spec.getClassificationBuilder().setType(JobType.JOB_TYPE_SERVICE));
        assertThat(cluster.waitReason("gang")).isEqualTo("DOMAIN_WAIT");
    }

    @ParameterizedTest
    @CsvSource({"4, 0", "2, 1"})
    void itStartsSmallerOrWithoutSparesToStayInOneRack(int tasks, int spares) {
        List<Plan> plans = new ArrayList<>();
        cluster.observer = plans::add;
        run(
                "gang",
                tasks,
                spec -> spec.setDomainWaitMillis(HOUR)
                        .getGroupsBuilder(0)
                        .setMinCount(2)
                        .setSpares(spares));
        assertThat(plans.get(0).getGangs(0).getPlacementsList().stream()
                        .filter(task -> task.getIndex() < tasks)
                        .map(task -> task.getNode().charAt(0))
                        .distinct())
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"25, 0", "60, 0", "90, 30", "600, 300", "7200, 1200"})
    void theWaitEndsInTimeForTheDeadline(long slackSeconds, long startSeconds) {
        long deadline = START + 10 * HOUR + slackSeconds * 1_000;
        run("gang", 4, spec -> spec.setDomainWaitMillis(20 * MINUTE).setDeadlineMillis(deadline));
        cluster.pass(HOUR);
        assertThat(cluster.startOf("gang")).isEqualTo(startSeconds * 1_000);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "10, 10", "40, 30"})
    void theClustersLongestWaitAlsoLimitsQueuedJobs(long longest, long start) {
        run("gang", 4, spec -> spec.setDomainWaitMillis(30 * MINUTE));
        Envelope.Builder command = Envelope.newBuilder();
        command.getSetQueueSettingsBuilder().getSettingsBuilder().setMaxDomainWaitMillis(longest * MINUTE);
        cluster.cluster.apply(command);
        cluster.pass(HOUR);
        assertThat(cluster.startOf("gang")).isEqualTo(start * MINUTE);
    }
}

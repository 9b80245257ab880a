package io.surestate.scheduler.estimate;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.START;
import static io.surestate.scheduler.cluster.TestCluster.devices;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Roles;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.cluster.TestCluster;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrueReasonsTest {
    private final TestCluster cluster = new TestCluster();

    private JobExplanation explain(String name) {
        return Explainer.explain(cluster.snapshot(name), cluster.live(name));
    }

    private JobExplanation runAndExplain(Job.Builder job) {
        cluster.run(job);
        return explain(job.getName());
    }

    private static Job.Builder with(Job.Builder job, Consumer<TaskGroup.Builder> fields) {
        fields.accept(job.getSpecBuilder().getGroupsBuilder(0));
        return job;
    }

    private static Job.Builder on(String node, Job.Builder job) {
        return with(job, group -> group.addNodeSelector("name=" + node));
    }

    private static Job.Builder cores(int cores, Job.Builder job) {
        return with(job, group -> group.getResourcesBuilder().setCpuMillicores(1_000L * cores));
    }

    private static Job.Builder priority(int priority, Job.Builder job) {
        job.getSpecBuilder().setPriority(priority);
        return job;
    }

    /** Adds nodes of eight GPUs that are named by their rack, as {@code a0} is. */
    private void rack(String name, int nodes) {
        NodeSpec.Builder spec = NodeSpec.newBuilder().setMemoryBytes(1L << 30);
        spec.addNumaBuilder().addAllCoreIds(List.of(0, 1, 2, 3));
        spec.addDomainsBuilder().setLevel("rack").setName(name);
        IntStream.range(0, 8)
                .forEach(ordinal -> spec.addDevicesBuilder()
                        .setOrdinal(ordinal)
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY));
        IntStream.range(0, nodes).forEach(node -> cluster.cluster.register(name + node, spec.build()));
    }

    private void guarantee(String tenant, Quota quota) {
        cluster.tenant(tenant, fields -> fields.setGuaranteed(quota));
    }

    @Test
    void advisesAJobBeyondItsGuaranteeToShrinkToIt() {
        rack("a", 4);
        guarantee("t", devices("gpu", 16));
        cluster.run(job("guest", "borrower", 4, 8, 0));

        assertThat(runAndExplain(job("t", "large", 4, 8, 0)).getSuggestion())
                .isEqualTo("set count to 2, so that it reclaims its guarantee");
    }

    @ParameterizedTest
    @CsvSource({"anonymous, job kept-", "alice, a job of another tenant"})
    void saysThatProtectedJobsAreInEveryRack(String principal, String named) {
        rack("a", 2);
        rack("b", 2);
        guarantee("other", devices("gpu", 2));
        guarantee("t", devices("gpu", 16));
        Stream.of("a0", "b0").forEach(node -> cluster.run(on(node, job("other", "kept-" + node, 1, 1, 0))));
        Job.Builder gang = with(
                job("t", "gang", 2, 8, 0), group -> group.getTopologyBuilder().setWithin("rack"));

        assertThat(runAndExplain(gang.setPrincipal(principal.equals("alice") ? principal : Roles.ANONYMOUS))
                        .getReason())
                .contains("jobs that it may not preempt run in every rack that could hold it, such as " + named);
    }

    @Test
    void saysThatBorrowedCoresBarTheReclaimOfDevices() {
        cluster.nodes(1, "h", 8);
        guarantee("t", devices("gpu", 8).toBuilder().setCpuMillicores(4_000).build());
        cluster.run(cores(6, job("t", "cores", 1, 0, 0)));
        cluster.run(job("other", "borrower", 1, 8, 0));

        assertThat(runAndExplain(cores(1, job("t", "waits", 1, 8, 0))).getReason())
                .endsWith(
                        "it reclaims nothing, because 1 cpu more would exceed the guarantee of tenant t, which uses 6 of 4");
    }

    @ParameterizedTest
    @CsvSource({"cpu", "a"})
    void saysThatTheGuaranteeDoesNotNameItsDevices(String resource) {
        cluster.nodes(1, "h", 8).nodes(1, "a", 2);
        guarantee(
                "t",
                resource.equals("cpu")
                        ? Quota.newBuilder().setCpuMillicores(4_000).build()
                        : devices(resource, 8));
        cluster.run(job("other", "borrower", 1, 8, 0));

        assertThat(runAndExplain(cores(1, job("t", "waits", 1, 8, 0))).getReason())
                .endsWith("the guarantee of tenant t names " + resource + ", but not its devices");
    }

    @Test
    void namesAGuaranteeThatIsUsedUpWhileAnotherTenantBorrows() {
        cluster.nodes(2, "h", 8);
        guarantee("t", devices("gpu", 8));
        cluster.run(job("t", "running", 1, 8, 0));
        cluster.run(job("other", "borrower", 1, 8, 0));

        assertThat(runAndExplain(job("t", "waits", 1, 8, 0)).getReason())
                .endsWith("8 gpu more would exceed the guarantee of tenant t, which uses 8 of 8");
    }

    @Test
    void doesNotCallAReservedNodeUnready() {
        cluster.nodes(2, "h", 8);
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName("firmware")
                .addNodes("h-0")
                .setStartMillis(START)
                .setDurationMillis(HOUR));

        assertThat(runAndExplain(on("h-0", job("t", "waits", 1, 8, 0))).getReason())
                .contains("firmware", "no further node is left for it")
                .doesNotContain("ready");
    }

    @Test
    void saysNothingOfPreemptionToAJobThatPlainlyBorrows() {
        cluster.nodes(1, "h", 8);
        guarantee("t", devices("gpu", 8));
        cluster.run(job("t", "running", 1, 8, 0));

        assertThat(runAndExplain(job("t", "waits", 1, 8, 0)).getReason()).doesNotContain("reclaim", "preempt");
    }

    @Test
    void expectsTheStartWhenEnoughBorrowersHaveHadTheirMinimumRunTime() {
        cluster.nodes(3, "h", 8);
        guarantee("t", devices("gpu", 16));
        cluster.minimumRunTime(HOUR);
        for (int borrower = 0; borrower < 3; borrower++) {
            cluster.run(job("other", "b" + borrower, 1, 8, 0));
            cluster.pass(10 * MINUTE);
        }

        JobExplanation why = runAndExplain(job("t", "waits", 2, 8, 0));

        assertThat(why.getReason()).contains("it cannot preempt until 2027-01-15T09:10:00Z");
        assertThat(cluster.queue
                        .waits()
                        .reasonWithReclaim(cluster.live("waits").getUid())
                        .orElseThrow())
                .contains("it cannot preempt until 2027-01-15T09:");
        assertThat(why.getWaitsForList())
                .containsExactly(
                        "the end of a minimum run time, at 2027-01-15T09:10:00Z",
                        "the preemption of job b0",
                        "the preemption of job b1");
        cluster.pass(HOUR);
        assertThat(why.getExpectedStartMillis())
                .isEqualTo(START + 70 * MINUTE)
                .isEqualTo(START + cluster.startOf("waits"));
    }

    @ParameterizedTest
    @CsvSource({"0", "3600000"})
    void namesAnElasticGangThatHasBorrowedTooLittle(long minimumRunTime) {
        cluster.nodes(4, "h", 8).minimumRunTime(minimumRunTime);
        guarantee("other", devices("gpu", 16));
        guarantee("t", devices("gpu", 24));
        cluster.run(with(job("other", "elastic", 4, 8, 0), group -> group.setMinCount(1)));

        assertThat(runAndExplain(job("t", "waits", 3, 8, 0)).getReason())
                .endsWith("jobs that it may not preempt run on the nodes that it needs, such as job elastic");
    }

    @Test
    void blamesCordonsOnlyIfTheOtherNodesWouldNotSuffice() {
        cluster.nodes(3, "h", 8);
        Stream.of("h-1", "h-2")
                .forEach(node -> cluster.cluster.apply(Envelope.newBuilder()
                        .setCordonNode(CordonNode.newBuilder().setNode(node))));
        cluster.run(job("t", "running", 1, 8, 0));

        assertThat(runAndExplain(job("t", "small", 1, 8, 0)).getBindingConstraint())
                .isEqualTo("devices");
        assertThat(runAndExplain(job("t", "large", 2, 8, 0)).getBindingConstraint())
                .isEqualTo("nodeState");
    }

    @Test
    void blamesNothingOnNodesThatTheJobCouldNeverUse() {
        cluster.nodes(1, "h", 8).nodes(3, "c", 0);
        cluster.run(on("h-0", cores(16, job("t", "running", 1, 0, 0))));

        assertThat(runAndExplain(cores(1, job("t", "waits", 1, 8, 0))).getBindingConstraint())
                .isEqualTo("cpu");
    }

    @Test
    void blamesBusyDevicesAndNotTheLargerPartitionBesideThem() {
        rack("a", 1);
        rack("b", 3);
        Envelope.Builder put = Envelope.newBuilder();
        put.getPutResourcesBuilder()
                .addResourcesBuilder()
                .setJobclass(JobClass.newBuilder().setName("a").addNodes("a0"));
        cluster.cluster.apply(put);
        cluster.run(on("a0", job("t", "running", 1, 8, 0)));
        Job.Builder waits = job("t", "waits", 1, 8, 0);
        waits.getSpecBuilder().setJobClass("a").getGroupsBuilder(0).setJobClass("a");

        assertThat(runAndExplain(waits).getBindingConstraint()).isEqualTo("devices");
    }

    @Test
    void blamesAWindowThatKeepsAGangOutEvenOfEmptyNodes() {
        cluster.nodes(2, "h", 8).run(job("t", "running", 2, 8, HOUR));
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName("firmware")
                .addNodes("h-0")
                .setStartMillis(START + 2 * HOUR)
                .setDurationMillis(HOUR));

        JobExplanation why = runAndExplain(job("t", "gang", 2, 8, 5 * HOUR));

        assertThat(why.getBindingConstraint()).isEqualTo("reservation");
        assertThat(why.getWaitsForList()).singleElement().asString().contains("firmware");
    }

    @Test
    void countsSlicesAndNamesOnlyTheLastEnd() {
        rack("a", 4);
        rack("b", 4);
        cluster.run(on("b0", job("t", "early", 1, 1, HOUR)));
        cluster.run(on("b1", job("t", "late", 1, 1, 25 * HOUR)));

        JobExplanation why = runAndExplain(with(
                job("t", "gang", 8, 8, HOUR),
                group -> group.getTopologyBuilder().setSliceTasks(4).setSliceLevel("rack")));

        assertThat(why.getReason()).isEqualTo("group g: 1 of 2 slices of 4 tasks fit, each in one rack");
        assertThat(why.getWaitsForList()).singleElement().asString().startsWith("the end of job late,");
    }

    @Test
    void advisesNothingThatWorksOnlyAtTheJobsPresentAge() {
        cluster.nodes(2, "h", 8).run(job("t", "running", 1, 8, 30_000));
        cluster.starvationLimit(1_000);
        cluster.run(job("t", "first", 2, 8, HOUR));
        cluster.pass(2_000);
        cluster.run(job("t", "second", 2, 8, HOUR));
        cluster.pass(2_000);

        assertThat(explain("first").getSuggestion()).doesNotContain("count");
    }

    @Test
    void advisesAPriorityThatOutranksTheClassOfTheJobAhead() {
        Envelope.Builder put = Envelope.newBuilder();
        put.getPutResourcesBuilder()
                .addResourcesBuilder()
                .setJobclass(JobClass.newBuilder().setName("high").setQos(true).setPriority(20));
        cluster.cluster.apply(put);
        cluster.nodes(2, "h", 8).run(job("t", "running", 1, 8, 30_000));
        Job.Builder head = priority(5, job("t", "head", 2, 8, HOUR));
        head.getSpecBuilder().setQos("high");
        cluster.run(head);

        assertThat(runAndExplain(job("t", "behind", 1, 1, HOUR)).getSuggestion())
                .isEqualTo("set priority to 26");
    }

    @Test
    void namesNoReservationOnNodesThatTheJobCannotUse() {
        rack("a", 1);
        rack("b", 1);
        cluster.run(on("a0", job("t", "short", 1, 8, HOUR)));
        cluster.run(on("b0", job("t", "long", 1, 8, 9 * HOUR)));
        cluster.run(priority(5, job("t", "head", 1, 8, HOUR)));

        assertThat(runAndExplain(on("b0", job("t", "apart", 1, 8, 2 * HOUR))).getReason())
                .doesNotContain("head");
        assertThat(cluster.waitReason("apart")).isEqualTo("RESOURCES");
        assertThat(runAndExplain(on("a0", job("t", "behind", 1, 8, 2 * HOUR))).getReason())
                .contains("head");
        assertThat(cluster.waitReason("behind")).isEqualTo("PRIORITY");
    }

    @Test
    void attributesEachVictimOfAPlanToItsOwnClaimant() {
        cluster.nodes(1, "h", 8);
        guarantee("t", devices("gpu", 8));
        Stream.of("b0", "b1").forEach(name -> cluster.run(job("other", name, 1, 4, 0)));
        Stream.of("one", "two").forEach(name -> cluster.submit(job("t", name, 1, 4, 0)));
        cluster.queue.follow(cluster.state(), cluster.now());
        Stream.of("one", "two").forEach(name -> cluster.queue.update(cluster.live(name)));

        assertThat(Stream.of("one", "two")
                        .flatMap(name -> explain(name).getWaitsForList().stream())
                        .filter(line -> !line.endsWith("for another job")))
                .containsExactlyInAnyOrder("the preemption of job b0", "the preemption of job b1");
    }
}

package io.surestate.scheduler.summary;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.START;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.node.NvlinkNames;
import io.surestate.api.node.ShortNames;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DomainSummary;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.LargestGang;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TopologySummary;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.cluster.TestCluster;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;

class DomainSummariesTest {
    private static TopologySummary summary(TestCluster cluster) {
        return DomainSummaries.of(
                cluster.state(), cluster.now(), cluster.queue.preallocated(), cluster.queue.reservations());
    }

    private static String counts(DomainSummary sum) {
        return "%s %d=%d+%d+%d+%d, gang %d"
                .formatted(
                        sum.getPath(),
                        sum.getDevices(),
                        sum.getUsed(),
                        sum.getReserved(),
                        sum.getOutOfService(),
                        sum.getFree(),
                        sum.getLargestGang().getNodes());
    }

    @Test
    void givesEachDeviceOneState() {
        TestCluster cluster = Racks.of(4, "a", "b");
        Racks.occupy(cluster, 1, "a0", "a1");
        Racks.cordon(cluster, "a1");
        Racks.reserve(cluster, "a2", START);
        cluster.health("a2", DeviceHealth.DEVICE_HEALTH_UNHEALTHY);
        Racks.reserve(cluster, "a3", START + HOUR);
        cluster.conditions("b0", "nvlink-fabric");
        cluster.run(Racks.gang("alone", 1, 1, group -> group.setExclusive(true).addNodeSelector("name=b1")));

        TopologySummary summary = summary(cluster);

        assertThat(summary.getDomainsList())
                .map(DomainSummariesTest::counts)
                .containsExactly(
                        "hall=h 32=6+3+8+15, gang 3",
                        "hall=h/rack=a 16=2+3+4+7, gang 1",
                        "hall=h/rack=b 16=4+0+4+8, gang 2");
        assertThat(summary.getDomains(1).getReservationsList()).containsExactly("of-a2");
        assertThat(summary.getDomains(1).getLargestGang().getUntilMillis()).isEqualTo(START + HOUR);
        assertThat(summary.getWithheldList())
                .map(nodes -> nodes.getCause() + " " + nodes.getNodesList())
                .containsExactly(
                        "WITHHELD_CAUSE_OUT_OF_SERVICE [a1, b0]",
                        "WITHHELD_CAUSE_FULL [b1]",
                        "WITHHELD_CAUSE_RESERVATION [a2]");
    }

    @Test
    void saysWhichDomainsAreDueForService() {
        TestCluster cluster = Racks.of(3, "a", "b", "c");
        Racks.drain(cluster, "fan", "a0");
        Racks.drain(cluster, "firmware", "b0", "b1");
        Racks.cordon(cluster, "c0");
        AdvanceReservation.Builder window =
                AdvanceReservation.newBuilder().setStartMillis(START + HOUR).setDurationMillis(HOUR);
        cluster.reserve(window.clone().setName("pump").addAllNodes(List.of("a0", "a1", "a2", "b1", "b2")));
        cluster.reserve(window.clone().setName("demo").addNodes("c1").addTenants("t"));

        assertThat(summary(cluster).getDomainsList())
                .map(domain -> domain.getShortName() + " " + domain.getDue().getCause() + " "
                        + domain.getDue().getReason() + " " + domain.getDue().getNodes())
                .containsExactly(
                        "h DUE_CAUSE_RESERVATION pump 5",
                        "a DUE_CAUSE_RESERVATION pump 3",
                        "b DUE_CAUSE_DRAIN firmware 2",
                        "c DUE_CAUSE_UNSPECIFIED  0");
        assertThat(summary(cluster).getDomains(1).getDue().getFromMillis()).isEqualTo(START + HOUR);
    }

    @Test
    void shortNamesAreComputedOnceUntilTheTopologyChanges() {
        TestCluster cluster = new TestCluster();
        cluster.cluster.register("n2", Racks.tray(1).build());
        ShortNames first = cluster.state().shortNames();
        Racks.occupy(cluster, 1, "n2");
        Racks.cordon(cluster, "n2");
        assertThat(cluster.state().shortNames()).isSameAs(first);
        assertThat(summary(cluster).getDomains(0).getShortName()).isEqualTo("nvl-n2");

        cluster.cluster.register("n1", Racks.tray(1).build());
        assertThat(summary(cluster).getDomains(0).getShortName()).isEqualTo("nvl-n1");

        Envelope.Builder label = Envelope.newBuilder();
        label.getLabelNodeBuilder()
                .setNode("n2")
                .addSetBuilder()
                .setKey(NvlinkNames.LABEL)
                .setValue("r7");
        cluster.cluster.apply(label);
        assertThat(summary(cluster).getDomains(0).getShortName()).isEqualTo("r7");
    }

    @Test
    void countsIdleNodesWhereThereAreNoDevices() {
        TestCluster cluster = new TestCluster().nodes(3, "n", 0);
        cluster.run(
                Racks.gang("small", 1, 0, group -> group.getResourcesBuilder().setCpuMillicores(100)));

        assertThat(summary(cluster).getDomainsList()).isEmpty();
        assertThat(counts(summary(cluster).getTotal())).isEqualTo(" 0=0+0+0+0, gang 2");
    }

    @Tag("slow")
    @Property(tries = 60)
    void theLargestGangStartsAndOneMoreNodeDoesNot(@ForAll long seed) {
        for (DomainSummary domain : summary(randomCluster(seed)).getDomainsList()) {
            int largest = domain.getLargestGang().getNodes();
            assertThat(domain.getUsed() + domain.getReserved() + domain.getOutOfService() + domain.getFree())
                    .isEqualTo(domain.getLevel().equals("rack") ? 23 : 46);
            assertThat(largest == 0 || starts(randomCluster(seed), domain, largest))
                    .as("%s", domain)
                    .isTrue();
            assertThat(starts(randomCluster(seed), domain, largest + 1))
                    .as("%s", domain)
                    .isFalse();
        }
    }

    private static boolean starts(TestCluster cluster, DomainSummary domain, int nodes) {
        LargestGang gang = domain.getLargestGang();
        Job.Builder probe = Racks.gang("probe", nodes, gang.getDevicesPerNode(), group -> {
            group.getResourcesBuilder().setCpuMillicores(100).setMemoryBytes(1);
            group.getTopologyBuilder().setWithin(domain.getLevel());
            if (domain.getLevel().equals("rack")) {
                group.addNodeSelector(domain.getPath().replace("hall=h/rack", "in"));
            }
        });
        probe.getSpecBuilder()
                .setPriority(-1)
                .setTimeLimitMillis(gang.getUntilMillis() == 0 ? 0 : gang.getUntilMillis() - START);
        cluster.run(probe);
        return cluster.runningNames().contains("probe");
    }

    /** Each rack has five whole nodes, one that lacks a GPU, and one without any. */
    private static TestCluster randomCluster(long seed) {
        Random random = new Random(seed);
        TestCluster cluster = Racks.of(5, "a", "b");
        for (String rack : List.of("a", "b")) {
            cluster.cluster.register(rack + 5, Racks.node(rack, 3));
            cluster.cluster.register(rack + 6, Racks.node(rack, 0));
            IntStream.range(0, 6).forEach(node -> disturb(cluster, rack + node, random));
        }
        if (random.nextInt(3) == 0) {
            Envelope.Builder put = Envelope.newBuilder();
            put.getPutResourcesBuilder()
                    .addResourcesBuilder()
                    .getBudgetBuilder()
                    .setName("feed")
                    .setLimitWatts(500 + random.nextInt(2_000));
            cluster.cluster.apply(put);
        }
        if (random.nextBoolean()) {
            cluster.run(Racks.gang(
                    "ahead",
                    2 + random.nextInt(3),
                    4,
                    group -> group.getTopologyBuilder().setWithin("rack")));
        }
        cluster.settle();
        return cluster;
    }

    private static void disturb(TestCluster cluster, String node, Random random) {
        Consumer<TaskGroup.Builder> there = group -> group.addNodeSelector("name=" + node);
        switch (random.nextInt(20)) {
            case 0, 1, 2 -> Racks.occupy(cluster, 1 + random.nextInt(3), node);
            case 3 -> Racks.cordon(cluster, node);
            case 4 -> cluster.cluster.fence(node, "off");
            case 5 -> cluster.health(node, DeviceHealth.DEVICE_HEALTH_UNHEALTHY);
            case 6 -> cluster.conditions(node, random.nextBoolean() ? "imex" : "cdi");
            case 7 -> Racks.reserve(cluster, node, START);
            case 8 -> Racks.reserve(cluster, node, START + 5 * HOUR);
            case 9 ->
                cluster.run(Racks.gang(
                        node,
                        1,
                        0,
                        there.andThen(group ->
                                group.getResourcesBuilder().setCpuMillicores(random.nextBoolean() ? 1_000 : 4_000))));
            case 10 ->
                cluster.run(Racks.gang(
                        node,
                        1,
                        1,
                        there.andThen(group ->
                                group.getResourcesBuilder().getDevicesBuilder(0).setShareMilli(250))));
            default -> {}
        }
    }
}

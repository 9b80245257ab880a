package io.surestate.server.subsystem.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceWait;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.Tenant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A replica of two nodes starts on two racks, because only one node of each is free. A third rack is full. */
class SplitReplicaTest {
    private final ServiceCluster at = new ServiceCluster(0);

    /** Node n lies in rack n divided by 2. */
    SplitReplicaTest() {
        IntStream.range(0, 6)
                .forEach(node -> at.node(
                        spec -> spec.addDomainsBuilder().setLevel("rack").setName("r" + node / 2)));
        List.of("n1", "n3", "n4", "n5").forEach(this::occupy);
    }

    private void occupy(String node) {
        at.cluster.submit(
                "on-" + node,
                spec -> ServiceCluster.oneGpu(spec.getGroupsBuilder(0).addNodeSelector("name=" + node)));
    }

    private void start(Consumer<Service.Builder> more) {
        at.pass(2);
        Service.Builder service = ServiceCluster.spec("v1", 1).setStopDelayMillis(0);
        service.getTemplateBuilder().getGroupsBuilder(0).setCount(2);
        service.getRolloutBuilder().setReplaceSplit(true);
        more.accept(service);
        at.start(service);
        assertThat(nodes()).containsExactlyInAnyOrder("n0", "n2");
        at.pass(60);
    }

    private void freeTheThirdRack() {
        at.cluster.succeed("on-n4");
        at.cluster.succeed("on-n5");
    }

    private List<String> nodes() {
        return at.ready().stream()
                .flatMap(replica -> at.cluster.tasks(replica.getName()).stream())
                .map(Task::getNode)
                .toList();
    }

    @Test
    void byDefaultTheServiceOnlySaysSo() {
        start(service -> service.getRolloutBuilder().clearReplaceSplit());

        freeTheThirdRack();
        at.pass(120);

        assertThat(at.ready()).singleElement().matches(Replica::getSplit);
        assertThat(at.status().getMessage()).contains("chat-1 is split over r0 and r1", "rollout.replaceSplit");
        assertThat(at.status().getWaitsFor()).isEqualTo(ServiceWait.SERVICE_WAIT_UNSPECIFIED);
    }

    @Test
    void itIsReplacedWithoutAGapOnceARackIsFree() {
        start(service -> service.setMinReady(1));
        assertThat(at.status().getWaitsFor()).isEqualTo(ServiceWait.SERVICE_WAIT_SPLIT);
        assertThat(at.status().getLastReplica()).isOne();

        freeTheThirdRack();
        at.pass(200);

        assertThat(nodes()).containsExactlyInAnyOrder("n4", "n5");
        assertThat(at.fewestReady).isOne();
        assertThat(at.mostLive).isEqualTo(2);
        assertThat(at.status().getLastReplica()).isEqualTo(2);
        assertThat(at.status().getMessage()).isEmpty();
    }

    @Test
    void aSlowReplacementIsWaitedFor() {
        start(service -> {});
        at.failing.add("chat-2");

        freeTheThirdRack();
        at.pass(20);
        assertThat(nodes()).containsExactlyInAnyOrder("n0", "n2");
        at.failing.clear();
        at.pass(10);

        assertThat(at.ready()).extracting(Replica::getName).containsExactly("chat-2");
        assertThat(at.fewestReady).isOne();
    }

    @Test
    void withoutASurgeItStopsFirstAndDoesNotReturnToItsOwnNodes() {
        start(service -> service.getRolloutBuilder().setMaxSurge(0));

        freeTheThirdRack();
        at.pass(30);

        assertThat(nodes()).containsExactlyInAnyOrder("n4", "n5");
        assertThat(at.mostLive).isOne();
    }

    @Test
    void freeNodesInDifferentRacksAndAReservedRackReplaceNothing() {
        start(service -> {});
        at.put(ConfigResource.newBuilder()
                .setReservation(AdvanceReservation.newBuilder()
                        .setName("firmware")
                        .addNodes("n5")
                        .setDurationMillis(3_600_000)));

        freeTheThirdRack();
        at.cluster.succeed("on-n1");
        at.pass(200);

        assertThat(at.status().getLastReplica()).isOne();
    }

    @Test
    void atItsQuotaItStopsFirstOnlyIfMinReadyAllows() {
        start(service -> service.setMinReady(1));
        Tenant.Builder tenant = Tenant.newBuilder().setName("default").setWeight(1);
        tenant.getMaxBuilder().addDevicesBuilder().setName("gpu").setAmount(4);
        at.put(ConfigResource.newBuilder().setTenant(tenant));

        freeTheThirdRack();
        at.pass(200);
        assertThat(at.fewestReady).isOne();
        assertThat(at.status().getLastReplica()).isEqualTo(2);
        assertThat(at.status().getMessage()).contains("split", "minReady");
        at.apply(at.service().toBuilder().setMinReady(0));
        at.pass(200);

        assertThat(nodes()).containsExactlyInAnyOrder("n4", "n5");
    }

    @Test
    void aSplitReplicaThatIsScaledAwaySaysSo() {
        start(service -> {});

        at.apply(at.service().toBuilder().setReplicas(0));

        assertThat(reasonOfStop()).contains("scaled down");
    }

    @Test
    void aSplitReplicaThatIsReplacedSaysSo() {
        start(service -> {});

        freeTheThirdRack();

        assertThat(reasonOfStop()).contains("more domains than it needs");
    }

    private String reasonOfStop() {
        for (int second = 0; second < 200; second++) {
            at.pass(1);
            Replica first = at.status().getReplicas(0);
            if (first.getState() == ReplicaState.REPLICA_STATE_STOPPING) {
                return first.getMessage();
            }
        }
        throw new AssertionError("the replica did not stop");
    }
}

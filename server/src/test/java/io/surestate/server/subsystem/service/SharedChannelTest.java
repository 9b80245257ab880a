package io.surestate.server.subsystem.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Service;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The replicas of a service name an IMEX channel, in two racks of four nodes. */
class SharedChannelTest {
    private final ServiceCluster at = new ServiceCluster(0);

    SharedChannelTest() {
        IntStream.range(0, 8)
                .forEach(node -> at.node(spec -> spec.setImexChannels(8)
                        .addDomainsBuilder()
                        .setLevel("nvlink")
                        .setName(node < 4 ? "a" : "b")));
    }

    private static Service.Builder spec(String command, int replicas) {
        Service.Builder service = ServiceCluster.spec(command, replicas);
        service.getTemplateBuilder().setImexChannel("kv");
        return service;
    }

    private List<String> channels() {
        return at.ready().stream()
                .flatMap(replica -> at.cluster.tasks(replica.getName()).stream())
                .flatMap(task -> at.cluster.view().state().allocation(task.getNode(), task.getAllocationId()).stream())
                .map(one -> one.getImexChannel().getDomain() + ":"
                        + one.getImexChannel().getNumber())
                .toList();
    }

    @Test
    void aRolloutStaysInAFullDomain() {
        at.start(spec("v1", 4));

        at.apply(spec("v2", 4));
        at.pass(90);

        assertThat(at.versions()).containsOnly(2L);
        assertThat(channels()).containsExactly("a:1", "a:1", "a:1", "a:1");
        assertThat(at.fewestReady).isEqualTo(3);
    }

    @Test
    void theReplicasLeaveADrainedRackTogether() {
        at.start(spec("v1", 3).setMinReady(3));

        IntStream.range(0, 4).forEach(node -> at.drain("n" + node, 0));
        at.pass(60);

        assertThat(channels()).containsExactly("b:1", "b:1", "b:1");
        assertThat(at.fewestReady).isEqualTo(3);
    }

    @Test
    void theReplicasOfADeadRackStartInAnother() {
        at.start(spec("v1", 3));

        IntStream.range(0, 4).forEach(node -> at.cluster.silence("n" + node));
        at.pass(120);

        assertThat(channels()).containsExactly("b:1", "b:1", "b:1");
    }
}

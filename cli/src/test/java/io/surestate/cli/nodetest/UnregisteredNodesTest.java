package io.surestate.cli.nodetest;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.Node;
import io.surestate.command.cluster.UnregisteredNodes;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnregisteredNodesTest {
    private static Node.Builder tray(String name, String model, String hall, String clique) {
        Node.Builder node = Node.newBuilder().setName(name);
        node.getSpecBuilder().addDevicesBuilder().setModel(model);
        node.getSpecBuilder().addDomainsBuilder().setLevel("hall").setName(hall);
        if (!clique.isEmpty()) {
            node.getSpecBuilder()
                    .addDomainsBuilder()
                    .setLevel(Supernodes.NVLINK)
                    .setName(clique);
        }
        return node;
    }

    @ParameterizedTest
    @CsvSource({
        "GB200, a, '',  nvlink-fabric, 1",
        "GB200, a, '',  nvidia-driver, 1",
        "GB200, a, '',  quarantine,    1",
        "GB200, a, '',  cdi,           0",
        "GB200, a, c.2, nvlink-fabric, 0",
        "GB200, b, '',  nvlink-fabric, 0",
        "H100,  a, '',  nvlink-fabric, 0"
    })
    void aFaultyNodeCountsUnlessSomethingPlacesItElsewhere(
            String model, String hall, String clique, String fault, int found) {
        Node member = tray("member", "GB200", "a", "c.1").build();
        Node.Builder other = tray("other", model, hall, clique);
        if (fault.equals("quarantine")) {
            other.getStatusBuilder().addQuarantinedBuilder();
        } else {
            other.getStatusBuilder().addConditionsBuilder().setName(fault);
        }

        assertThat(UnregisteredNodes.beside(List.of(member), List.of(member, other.build())))
                .hasSize(found);
    }
}

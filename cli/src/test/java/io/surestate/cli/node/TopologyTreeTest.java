package io.surestate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.FabricPool;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeUsage;
import io.surestate.command.cluster.NodeLists;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopologyTreeTest {
    private static String tree(long millicores, int devices) {
        NodeUsage usage = NodeUsage.newBuilder()
                .setCpuMillicoresTotal(millicores)
                .setDevicesTotal(devices)
                .build();
        Node node = Node.newBuilder().setName("a").build();
        return TopologyTree.of(List.of(new NodeLists.Entry(node, usage))).show();
    }

    @Test
    void countsOneInTheSingular() {
        assertThat(tree(1_000, 1)).contains("  1 core  ").endsWith("  1 device\n");
        assertThat(tree(2_000, 2)).contains("  2 cores  ").endsWith("  2 devices\n");
    }

    private static Node node(String name, String rack, boolean hooks) {
        Node.Builder node = Node.newBuilder().setName(name);
        NodeSpec.Builder spec = node.getSpecBuilder().setAttachesPools(hooks);
        spec.addDomainsBuilder().setLevel("row").setName("1");
        spec.addDomainsBuilder().setLevel("rack").setName(rack);
        spec.addNumaBuilder().addCoreIds(0);
        spec.addNumaBuilder().setId(1).setSocket(-1).setMemoryBytes(1 << 30);
        spec.addNicsBuilder().setName("eth0").addCapabilities("crypto");
        return node.build();
    }

    @Test
    void showsPoolsUnderTheirDomainsWithTheNodesThatDrawOnThem() {
        FabricPool.Builder pool = FabricPool.newBuilder()
                .setType(FabricPoolType.FABRIC_POOL_TYPE_MEMORY)
                .setCapacityBytes(2L << 30);
        pool.getStatusBuilder().setFreeBytes(1 << 30);
        FabricPool anywhere = pool.setName("rest").build();
        pool.setName("cxl")
                .getMembersBuilder()
                .addDomainBuilder()
                .setLevel("rack")
                .setName("a");
        List<Node> nodes =
                List.of(node("n1", "a", true), node("n2", "a", true), node("n3", "a", false), node("n4", "b", true));

        String shown = TopologyTree.of(nodes.stream()
                        .map(node -> new NodeLists.Entry(node, NodeUsage.getDefaultInstance()))
                        .toList())
                .with(FabricPoolView.of(List.of(anywhere, pool.build()), nodes))
                .show();

        assertThat(shown)
                .contains("numa 1  1Gi  expansion memory", "nic eth0 [crypto]", """
                │  └─ fabricpool cxl  memory  1Gi of 2Gi free
                │     └─ shared-memory domain n[1-2]
                └─ rack b
                """)
                .endsWith("\nfabricpool rest  memory  1Gi of 2Gi free\n└─ shared-memory domain n4\n");
    }
}

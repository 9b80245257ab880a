package io.surestate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import org.junit.jupiter.api.Test;

class NodeNamesTest {
    @Test
    void anUncordonOfAnUnhealthyNodeSaysWhetherRepairsStartAgain() {
        Node.Builder node = Node.newBuilder();
        NodeStatus.Builder status = node.getStatusBuilder();
        status.getCordonBuilder().setAutomatic(true).setReason("check a failed");
        assertThat(NodeNames.result(node.build(), false, true))
                .isEqualTo("stays cordoned until it is healthy (check a failed)");
        status.getHealthBuilder().setRepairsMax(1);
        assertThat(NodeNames.result(node.build(), false, true)).endsWith("(check a failed); its repairs start again");
        status.clearCordon();
        assertThat(NodeNames.result(node.build(), false, true)).isEqualTo("is no longer cordoned");
    }
}

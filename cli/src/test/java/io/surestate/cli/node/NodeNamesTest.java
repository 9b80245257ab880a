package io.surestate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.NodeStatus;
import org.junit.jupiter.api.Test;

class NodeNamesTest {
    @Test
    void anUncordonOfAnUnhealthyNodeSaysWhetherRepairsStartAgain() {
        NodeStatus.Builder status = NodeStatus.newBuilder();
        status.getCordonBuilder().setAutomatic(true).setReason("check a failed");
        assertThat(NodeNames.result(status.build(), false))
                .isEqualTo("stays cordoned until it is healthy (check a failed)");
        status.getHealthBuilder().setRepairsMax(1);
        assertThat(NodeNames.result(status.build(), false)).endsWith("(check a failed); its repairs start again");
        assertThat(NodeNames.result(status.clearCordon().build(), false)).isEqualTo("is no longer cordoned");
    }
}

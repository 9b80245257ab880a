package io.surestate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.NodeStatus;
import org.junit.jupiter.api.Test;

class NodeNamesTest {
    @Test
    void anUncordonOfAnUnhealthyNodeSaysWhetherRepairsStartAgain() {
        NodeStatus.Builder status = NodeStatus.newBuilder();
        status.getCordonBuilder().setAutomatic(true).setReason("check a failed");
        assertThat(NodeNames.result("n1", status.build(), false, true))
                .isEqualTo("stays cordoned until it is healthy (check a failed)");
        status.getHealthBuilder().setRepairsMax(1);
        assertThat(NodeNames.result("n1", status.build(), false, true))
                .endsWith("(check a failed); its repairs start again");
        assertThat(NodeNames.result("n1", status.clearCordon().build(), false, true))
                .isEqualTo("is no longer cordoned");
    }
}

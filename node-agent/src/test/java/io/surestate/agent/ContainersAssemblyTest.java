package io.surestate.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.node.ContainerSteps;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import org.junit.jupiter.api.Test;

class ContainersAssemblyTest {
    @Test
    void aNodeWithAnotherSeccompProfileGetsAContainerForEachTask() {
        ContainersConfig config =
                new ContainersConfig(null, null, null, null, null, null, null, null, null, "unconfined", null);
        NodeSpec spec = ContainersAssembly.withStepSupport(NodeSpec.getDefaultInstance(), config);
        assertThat(ContainerSteps.runOn(Node.newBuilder().setSpec(spec).build()))
                .isFalse();
    }
}

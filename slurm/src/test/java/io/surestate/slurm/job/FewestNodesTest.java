package io.surestate.slurm.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FewestNodesTest {
    @ParameterizedTest
    @CsvSource({"4, 4, '', 4", "5, 2, '', 3", "4, 1, '', 1", "4, 1, node, 4", "3, 9, '', 3"})
    void countsTheNodesThatTheTasksFill(int tasks, int cores, String spread, long nodes) {
        NodeSpec.Builder node = NodeSpec.newBuilder();
        node.addNumaBuilder().addAllCoreIds(List.of(0, 1, 2, 3));
        JobSpec.Builder spec = JobSpec.newBuilder();
        TaskGroup.Builder group = spec.addGroupsBuilder().setCount(tasks);
        group.getResourcesBuilder().setCpuMillicores(1_000L * cores);
        group.getTopologyBuilder().setSpread(spread);

        assertThat(FewestNodes.of(spec.build(), () -> List.of(node.build()))).isEqualTo(nodes);
    }
}

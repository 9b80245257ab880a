package io.surestate.server.subsystem.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.server.fixture.BatchCluster;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SlicesOfNodesTest {
    private static Job submit(Consumer<TaskGroup.Builder> more) {
        BatchCluster cluster = new BatchCluster();
        for (String name : List.of("n1", "n2")) {
            cluster.node(
                    name, 8, spec -> spec.addDomainsBuilder().setLevel("nvlink").setName("a"));
        }
        return cluster.submit("job", spec -> {
            TaskGroup.Builder group = spec.getGroupsBuilder(0).setCount(2);
            group.getTopologyBuilder().setSpread("node").setSliceTasks(1).setSliceLevel("nvlink");
            more.accept(group);
        });
    }

    @Test
    void onlyAGroupOfFixedSizeMayHaveThem() {
        assertThat(submit(group -> {}).getUid()).isNotEmpty();
        assertThatThrownBy(() -> submit(group -> group.setMinCount(1))).hasMessageContaining("minCount or spares");
        assertThatThrownBy(() -> submit(group -> group.setSpares(1))).hasMessageContaining("minCount or spares");
    }
}

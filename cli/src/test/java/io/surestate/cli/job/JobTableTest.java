package io.surestate.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeState;
import io.surestate.command.output.Ages;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobTableTest {
    private final JobTable table = new JobTable();

    private List<String> page(String tenant, String name) {
        Job job = Job.newBuilder().setTenant(tenant).setName(name).build();
        return table.page(List.of(new JobRow(job, NodeState.NODE_STATE_UNSPECIFIED)), new Ages(0, 0))
                .lines()
                .map(line -> line.split(" ", -1)[0])
                .toList();
    }

    @Test
    void theHeadingIsRepeatedOnlyForANewColumn() {
        assertThat(page("default", "a")).containsExactly("NAME", "a");
        assertThat(page("default", "b")).containsExactly("b");
        assertThat(page("vision", "c")).containsExactly("", "TENANT", "vision");
        assertThat(page("default", "d")).containsExactly("default");
    }
}

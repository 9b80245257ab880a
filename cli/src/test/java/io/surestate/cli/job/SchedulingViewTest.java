package io.surestate.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.GetJobResponse;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Table;
import org.junit.jupiter.api.Test;

class SchedulingViewTest {
    @Test
    void showsAPriorityOtherThanTheDefault() {
        assertThat(shown(10)).containsPattern("Priority: +10");
        assertThat(shown(-5)).containsPattern("Priority: +-5");
        assertThat(shown(0)).doesNotContain("Priority");
    }

    private static String shown(int priority) {
        GetJobResponse.Builder reply = GetJobResponse.newBuilder();
        reply.getJobBuilder().getSpecBuilder().setPriority(priority);
        Table table = new Table();
        SchedulingView.addTo(table, reply.build(), new Ages(0, 0));
        return table.toString();
    }
}

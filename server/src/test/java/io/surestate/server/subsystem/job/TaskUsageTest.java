package io.surestate.server.subsystem.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.statemachine.decision.FeatureLevels;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TaskUsageTest {
    @ParameterizedTest
    @ValueSource(ints = {FeatureLevels.TASK_USAGE - 1, FeatureLevels.TASK_USAGE})
    void historyKeepsTheTotalsFromTheirFeatureLevel(int level) {
        BatchCluster cluster = new BatchCluster(level).node("n", 1);
        String uid = cluster.submit("j", spec -> {}).getUid();

        cluster.report(
                cluster.tasks("j"),
                report -> report.setState(TaskState.TASK_STATE_SUCCEEDED)
                        .getUsageBuilder()
                        .setCpuMillis(7));

        Task task = cluster.view().history().task(uid, 1, "g", 0).orElseThrow();
        assertThat(task.hasUsage()).isEqualTo(level == FeatureLevels.TASK_USAGE);
        assertThat(task.getUsage().getCpuMillis()).isEqualTo(task.hasUsage() ? 7 : 0);
    }
}

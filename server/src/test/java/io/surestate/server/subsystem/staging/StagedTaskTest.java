package io.surestate.server.subsystem.staging;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Task;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.job.JobLookup;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import org.junit.jupiter.api.Test;

class StagedTaskTest {
    @Test
    void anInputThatRanInAnotherRegionIsRefusedAndNotLeftOut() {
        Job.Builder job = Job.newBuilder().setName("count_1");
        job.getStatusBuilder()
                .setPhase(JobPhase.JOB_PHASE_SUCCEEDED)
                .getRoutingBuilder()
                .setRegion("west")
                .setDispatchId("d1");
        JobLookup.Found found = new JobLookup.Found(job.build(), List.of(Task.getDefaultInstance()), false);

        assertThatThrownBy(() -> StagedTask.tasksOf(ClusterState.empty(), 0, found, "count/1")
                        .toList())
                .isInstanceOf(Refused.class)
                .hasMessageContainingAll("count_1", "region west");
    }
}

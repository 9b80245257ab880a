package io.surestate.server.subsystem.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Gang;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskRef;
import java.util.List;
import org.junit.jupiter.api.Test;

class DesiredStateLimitTest {
    private static final TaskGroup LARGE =
            TaskGroup.newBuilder().addCommand("x".repeat(300_000)).build();
    private static final TaskGroup SMALL =
            TaskGroup.newBuilder().addCommand("true").build();

    private final DesiredState.Builder whole = DesiredState.newBuilder();

    private void add(String job, int count, DesiredTask.Builder task) {
        whole.addGangs(Gang.newBuilder().setJobUid(job));
        for (int index = 0; index < count; index++) {
            whole.addTasks(task.setAllocation(Allocation.newBuilder()
                    .setId(job + index)
                    .setState(AllocationState.ALLOCATION_STATE_BOUND)
                    .setTask(TaskRef.newBuilder().setJobUid(job))));
        }
    }

    @Test
    void leavesAnOrdinaryStateAsItIs() {
        add("a", 3, DesiredTask.newBuilder().setGroup(LARGE).setStarted(true));

        assertThat(DesiredStateLimit.apply(whole.build())).isEqualTo(whole.build());
    }

    @Test
    void listsEveryTaskButStartsOnlyThoseThatFit() {
        add("running", 100, DesiredTask.newBuilder().setGroup(LARGE).setStarted(true));
        add("large", 9_000, DesiredTask.newBuilder().setGroup(LARGE));
        add("small", 1, DesiredTask.newBuilder().setGroup(SMALL));

        DesiredState limited = DesiredStateLimit.apply(whole.build());

        assertThat(limited.getTasksCount()).isEqualTo(9_101);
        assertThat(limited.getSerializedSize()).isLessThan(3 << 20);
        assertThat(limited.getTasksList())
                .filteredOn(task -> task.getAllocation().getState() == AllocationState.ALLOCATION_STATE_BOUND)
                .allMatch(DesiredTask::hasGroup)
                .extracting(task -> task.getAllocation().getId())
                .containsExactly("large0", "large1", "large2", "large3", "large4", "large5", "small0");
        assertThat(limited.getGangsList()).extracting(Gang::getJobUid).containsExactly("large", "small");
    }

    @Test
    void neverOmitsARunningTaskHoweverManyWait() {
        add("waiting", 30_000, DesiredTask.newBuilder().setGroup(SMALL));
        add("stopping", 30_000, DesiredTask.newBuilder().setGroup(SMALL).setStop(true));
        add("running", 5, DesiredTask.newBuilder().setGroup(SMALL).setStarted(true));

        List<DesiredTask> listed = DesiredStateLimit.apply(whole.build()).getTasksList();

        assertThat(listed.size()).isEqualTo(2 * AgentLimits.TASKS_PER_NODE_MAX + 5);
        assertThat(listed).filteredOn(DesiredTask::getStarted).hasSize(5);
    }
}

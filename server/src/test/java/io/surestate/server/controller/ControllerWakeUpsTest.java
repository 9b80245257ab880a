package io.surestate.server.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskRef;
import io.surestate.server.fixture.LoneServer;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.state.Change;
import java.util.List;
import org.junit.jupiter.api.Test;

class ControllerWakeUpsTest {
    private static final Allocation NAMED =
            Allocation.newBuilder().setName("gang").build();
    private static final Allocation OF_TASK =
            Allocation.newBuilder().setTask(TaskRef.getDefaultInstance()).build();

    private final LoneServer server = LoneServer.leading();

    private boolean wakes(Change change) {
        Change time = new Change.MetaPut(server.state().meta());
        return ControllerWakeUps.isNeeded(
                List.of(new AppliedEntry(1, 0, List.of(), List.of(time, change))), server.state());
    }

    @Test
    void jobsAndTheirAllocationsWakeTheControllers() {
        assertThat(wakes(new Change.JobPut(Job.getDefaultInstance()))).isTrue();
        assertThat(wakes(new Change.AllocationPut(OF_TASK))).isTrue();
        assertThat(wakes(new Change.AllocationRemoved(OF_TASK))).isTrue();
    }

    @Test
    void aNamedAllocationWakesThemOnlyIfItsReleaseMayStartAJob() {
        assertThat(wakes(new Change.AllocationRemoved(NAMED))).isFalse();

        server.submit(LoneServer.job("waiting", 1, 1_000));

        assertThat(wakes(new Change.AllocationPut(NAMED))).isFalse();
        assertThat(wakes(new Change.AllocationRemoved(NAMED))).isTrue();
    }
}

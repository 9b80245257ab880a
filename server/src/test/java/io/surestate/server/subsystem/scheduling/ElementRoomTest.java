package io.surestate.server.subsystem.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Plan;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.server.fixture.LoneServer;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.Footprint;
import org.junit.jupiter.api.Test;

class ElementRoomTest {
    private final VirtualCluster cluster = VirtualCluster.empty();
    private final Plan.Builder plan = Plan.newBuilder();

    private Job planFirstElementOf(String name) {
        Job.Builder job =
                LoneServer.job(name, 1, 1_000).toBuilder().setTenant("default").setPrincipal("anonymous");
        job.getSpecBuilder().getArrayBuilder().setIndices("0-99");
        Job array = cluster.submit(job.build());
        plan.addGangsBuilder()
                .setJobUid(cluster.state().elements(array).get(0).job().getUid());
        return array;
    }

    @Test
    void theArraysOfAPlanShareWhatIsLeftOfTheHeap() {
        Job first = planFirstElementOf("one");
        Job second = planFirstElementOf("two");
        ClusterState state = cluster.state();
        long bytes = Footprint.ofSubmitted(first).bytes();

        assertThat(ElementRoom.arraysWithout(state, plan.build(), state.heapBytes() + 2 * bytes))
                .isEmpty();
        assertThat(ElementRoom.arraysWithout(state, plan.build(), state.heapBytes() + bytes))
                .containsExactly(second.getUid());
    }
}

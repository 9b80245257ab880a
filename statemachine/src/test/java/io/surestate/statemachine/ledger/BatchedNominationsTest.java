package io.surestate.statemachine.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.CommittedGang;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.fixture.WholeNodes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BatchedNominationsTest {
    private static final int GANGS = 256;
    private static final int GANGS_PER_NODE = 32;

    @Test
    void laterGangsOfAPlanUseWhatTheVictimOfAnEarlierOneLeavesOver() {
        try (WholeNodes site = new WholeNodes()) {
            TestCluster cluster = site.cluster;
            List<String> victims = IntStream.rangeClosed(1, GANGS / GANGS_PER_NODE)
                    .mapToObj(node -> site.run("victim" + node, "n" + node))
                    .toList();
            List<Outcome> submitted = cluster.runAll(IntStream.range(0, GANGS)
                            .mapToObj(i -> Commands.submit(
                                    "small" + i, Commands.gang(1, 125, 100).build()))
                            .toArray(Envelope[]::new))
                    .outcomes();
            GangPlacement[] gangs = new GangPlacement[GANGS];
            for (int i = 0; i < GANGS; i++) {
                String node = "n" + (1 + i / GANGS_PER_NODE);
                GangPlacement.Builder gang =
                        site.preempting(submitted.get(i).getJob().getUid(), 0, node);
                gang.getPlacementsBuilder(0)
                        .setClaim(
                                Plans.core(i % Commands.CORES, 125).toBuilder().setMemoryBytes(100));
                gangs[i] = (i % GANGS_PER_NODE == 0 ? gang : gang.clearEvictions()).build();
            }

            assertThat(cluster.run(Commands.plan(gangs)).getPlan().getCommittedList())
                    .extracting(CommittedGang::getState)
                    .hasSize(GANGS)
                    .containsOnly(AllocationState.ALLOCATION_STATE_NOMINATED);
            victims.forEach(victim -> cluster.reportAll(victim, TaskState.TASK_STATE_CANCELLED));

            assertThat(cluster.state().counts().runningJobs()).isEqualTo(GANGS);
        }
    }
}

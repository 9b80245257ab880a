package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.PrologResult;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.ledger.Drains;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IgnoredCordonsTest {
    private final TestCluster cluster = TestCluster.with("n0", "n1");

    @AfterEach
    void close() {
        cluster.close();
    }

    private String submit(int level, boolean ignores) {
        cluster.run(Commands.raiseLevel(level));
        return cluster.submit(
                        "job",
                        Commands.gang(2, 0, Commands.nodeSpec().getMemoryBytes())
                                .clearRetry()
                                .setNoRequeue(true)
                                .setIgnoreCordons(ignores)
                                .build())
                .getUid();
    }

    @ParameterizedTest
    @CsvSource({"12, true, 1", "12, false, 0", "11, true, 0"})
    void onlySuchAJobStartsOnADrainedNodeAndOutlastsTheDeadline(int level, boolean ignores, int allocations) {
        GangPlacement gang = Plans.gang(cluster, submit(level, ignores)).build();
        cluster.run(Commands.drain("n0", 1));
        cluster.run(Commands.plan(gang));
        cluster.advance(1);
        assertThat(Drains.anyDue(cluster.state(), Long.MAX_VALUE)).isFalse();
        cluster.run(Commands.tick());
        assertThat(cluster.state().node("n0").orElseThrow().allocations()).hasSize(allocations);
        assertThat(cluster.tasks(gang.getJobUid())).noneMatch(task -> task.getState() == TaskState.TASK_STATE_STOPPING);
    }

    @ParameterizedTest
    @CsvSource({"true, 2", "false, 0"})
    void itsFailedPrologsReopenNoNode(boolean ignores, int cordoned) {
        String uid = submit(FeatureLevels.NEWEST, ignores);
        cluster.run(Commands.plan(Plans.gang(cluster, uid).build()));
        for (int i = 0; i < 2; i++) {
            cluster.report(
                    cluster.task(uid, i),
                    TaskState.TASK_STATE_LOST,
                    report -> report.setProlog(PrologResult.PROLOG_RESULT_FAILED));
        }
        assertThat(cluster.state().cordonedNodes()).hasSize(cordoned);
    }
}

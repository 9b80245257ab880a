package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RequeueJob;
import io.surestate.log.v1.StallJob;
import io.surestate.statemachine.Core;
import io.surestate.statemachine.Decision;
import io.surestate.statemachine.decision.ApplyContext;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an owner can keep or get back against operators and the queue, on both sides of the feature level. */
class OwnerBoundsLevelTest {
    private final TestCluster cluster = TestCluster.with("n1");
    private final Core core = new Core((index, command, fault) -> {});
    private final String uid = cluster.start("j", Commands.gang(1)).getUid();

    @AfterEach
    void close() {
        cluster.close();
    }

    private ClusterState at(int level) {
        ClusterState state = cluster.state();
        return state.apply(new Change.MetaPut(
                state.meta().toBuilder().setFeatureLevel(level).build()));
    }

    private Decision decide(ClusterState state, Envelope.Builder command) {
        long now = cluster.timeMillis() + 1_000;
        return core.decide(state, command.build(), new ApplyContext(100, TestCluster.TERM, now, now, 0));
    }

    private Envelope.Builder priority(int priority, boolean byOperator) {
        return Envelope.newBuilder()
                .setPrincipal(byOperator ? "root" : "")
                .setAmendJob(AmendJob.newBuilder()
                        .setTenant(Commands.TENANT)
                        .setJob(uid)
                        .setPriority(priority)
                        .setMayRaise(byOperator)
                        .setMayExtend(byOperator));
    }

    @ParameterizedTest
    @CsvSource({"13, false", "14, true"})
    void aDemotionBindsTheOwnerFromLevel14(int level, boolean refused) {
        ClusterState demoted = decide(at(level), priority(-5, true)).next();

        assertThat(decide(demoted, priority(0, false)).outcome().hasRejected()).isEqualTo(refused);
        assertThat(decide(demoted, priority(-6, false)).outcome().hasRejected()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"13, 10, false", "14, 0, true"})
    void anOwnersRequeueCostsPlaceAndRaiseFromLevel14(int level, int priority, boolean losesPlace) {
        ClusterState raised = decide(at(level), priority(10, true)).next();

        Job job = decide(
                        raised,
                        Envelope.newBuilder()
                                .setRequeueJob(RequeueJob.newBuilder()
                                        .setTenant(Commands.TENANT)
                                        .setJob(uid)))
                .outcome()
                .getJob();

        assertThat(job.getSpec().getPriority()).isEqualTo(priority);
        assertThat(job.getStatus().getRequeuedMillis() != 0).isEqualTo(losesPlace);
    }

    @ParameterizedTest
    @CsvSource({"13, true", "14, false"})
    void aJobThatHasUsedItsTimeReturnsToTheQueueFromLevel14(int level, boolean inPlace) {
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        ClusterState state = at(level);
        Job.Builder job = state.job(uid).orElseThrow().job().toBuilder();
        job.getSpecBuilder().setTimeLimitMillis(1_000).getSavesStateBuilder();
        job.getSpecBuilder().getStallBuilder().setTimeoutMillis(1_000);
        job.getSpecBuilder()
                .getRetryBuilder()
                .setMaxAttempts(5)
                .setBackoffMillis(1_000)
                .setBackoffMaxMillis(1_000);

        Decision decision = decide(
                state.apply(new Change.JobPut(job.build())),
                Envelope.newBuilder()
                        .setStallJob(StallJob.newBuilder().setJobUid(uid).setAttempt(1)));

        assertThat(decision.outcome().hasRejected())
                .as("%s", decision.outcome())
                .isFalse();
        assertThat(decision.next().job(uid).orElseThrow().state().restartsInPlace())
                .isEqualTo(inPlace);
    }
}

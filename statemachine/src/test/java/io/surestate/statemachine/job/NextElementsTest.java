package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Placer;
import io.surestate.statemachine.fixture.TestCluster;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NextElementsTest {
    private final TestCluster cluster = TestCluster.with("n1");

    @AfterEach
    void close() {
        cluster.close();
    }

    private Job submit(int level, JobSpec.Builder spec) {
        cluster.run(Commands.raiseLevel(level));
        spec.getArrayBuilder().setIndices("0-9999");
        return cluster.job(cluster.submit("sweep", spec.build()).getUid());
    }

    private Job submit(int maxRunning) {
        JobSpec.Builder spec = Commands.gang(1).toBuilder();
        spec.getArrayBuilder().setMaxRunning(maxRunning);
        return submit(FeatureLevels.NEXT_ELEMENTS, spec);
    }

    private List<Job> pending() {
        return cluster.state().pending().stream()
                .map(job -> cluster.job(job.uid()))
                .toList();
    }

    private void placePending() {
        pending().forEach(job -> cluster.place(job.getUid()));
    }

    @Test
    void belowItsLevelApplyCreatesNone() {
        submit(FeatureLevels.NEXT_ELEMENTS - 1, Commands.gang(1).toBuilder());

        assertThat(pending()).isEmpty();
    }

    @Test
    void thePlanThatEmptiesTheQueueCreatesAsManyAsArePlaced() {
        Job array = submit(0);
        cluster.advance(5_000);

        placePending();
        placePending();

        assertThat(pending()).extracting(Job::getName).containsExactly("sweep_2", "sweep_3");
        assertThat(pending().get(0).getElement().getArrayCreatedMillis()).isEqualTo(array.getCreatedMillis());
    }

    @Test
    void aLaterGangHasWaitedForItsDomainSinceItsArrayWasReleased() {
        Job array =
                submit(FeatureLevels.NEXT_ELEMENTS, Commands.gang(2).toBuilder().setHeld(true));
        assertThat(pending()).isEmpty();
        cluster.advance(5_000);
        Envelope.Builder release = Envelope.newBuilder();
        release.getUpdateJobBuilder()
                .setTenant(Commands.TENANT)
                .setJob(array.getUid())
                .setHeld(false);
        cluster.run(release.build());
        long released = cluster.timeMillis();
        cluster.advance(5_000);

        placePending();

        assertThat(pending().get(0).getStatus().getEligibleClusterMillis()).isEqualTo(released);
    }

    @Test
    void anElementThatEndsUnderAThrottleLeavesItsSuccessorInTheQueue() {
        submit(2);
        String first = pending().get(0).getUid();
        placePending();
        placePending();
        assertThat(pending()).isEmpty();

        cluster.reportAll(first, TaskState.TASK_STATE_SUCCEEDED);

        assertThat(pending()).extracting(Job::getName).containsExactly("sweep_2");
    }

    @Test
    void anArrayWithoutRoomGetsNone() {
        Job array = submit(0);
        Envelope.Builder plan =
                Commands.plan(Placer.place(cluster.state(), pending().get(0).getUid())).toBuilder();
        plan.getCommitPlanBuilder().addArraysWithoutRoom(array.getUid());

        cluster.run(plan.build());

        assertThat(cluster.state().elements(array)).hasSize(1);
        assertThat(pending()).isEmpty();
    }
}

package io.surestate.server.subsystem.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.PrologResult;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.fixture.NoAgent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobWaitsTest {
    private static final long HOUR = 3_600_000;

    private final BatchCluster cluster = new BatchCluster().node("n1", 2);
    private final JobWaits leader = new JobWaits(cluster.server.core().scheduling()::waitReason);

    private String waits(String name) {
        Job job = cluster.job(name);
        WaitReason reason = leader.of(cluster.server.state(), job, false).orElseThrow();
        return (reason.getCode().name().replace("WAIT_CODE_", "") + " " + reason.getSubject()).strip();
    }

    @Test
    void aJobOutsideTheQueueNamesItsGate() {
        Job held = cluster.submit("held", spec -> spec.setHeld(true));
        cluster.submit("dependent", spec -> spec.getDependenciesBuilder().addAfterOk(held.getUid()));
        cluster.submit("later", spec -> spec.setNotBeforeMillis(held.getCreatedMillis() + HOUR));
        cluster.submit("external", spec -> spec.setScheduler("mine"));
        cluster.submit(
                "retried", spec -> spec.getRetryBuilder().setMaxAttempts(2).setBackoffMillis(60_000));
        cluster.fail("retried");

        assertThat(Stream.of("held", "dependent", "later", "external", "retried")
                        .map(this::waits))
                .containsExactly("HELD", "DEPENDENCY", "START_TIME", "SCHEDULER mine", "RETRY_BACKOFF");
    }

    @Test
    void aJobThatItsPrologHoldsIsNotHeldByItsUser() {
        cluster.node("n2", 2).submit("train", spec -> {});
        for (int node = 0; node < 2; node++) {
            cluster.report(
                    cluster.tasks("train"),
                    report -> report.setState(TaskState.TASK_STATE_LOST).setProlog(PrologResult.PROLOG_RESULT_FAILED));
        }

        assertThat(waits("train")).isEqualTo("HELD_AFTER_PROLOG");
    }

    @Test
    void anArrayWaitsForItsLimitOrAsItsElementsDo() {
        cluster.submit(
                "limited", spec -> spec.getArrayBuilder().setIndices("0-3").setMaxRunning(2));
        cluster.submit("free", spec -> spec.getArrayBuilder().setIndices("0-3"));

        assertThat(Stream.of("limited", "limited_3", "free").map(this::waits))
                .containsExactly("ARRAY_LIMIT", "ARRAY_LIMIT", "RESOURCES");
    }

    @Test
    void aThrottledArrayWhoseElementsCannotStartWaitsAsTheyDo() {
        cluster.submit("first", spec -> spec.getGroupsBuilder(0).setCount(2));
        cluster.submit(
                "limited", spec -> spec.getArrayBuilder().setIndices("0-3").setMaxRunning(1));
        assertThat(Stream.of("limited", "limited_0", "limited_3").map(this::waits))
                .containsOnly("RESOURCES");

        cluster.succeed("first");
        assertThat(waits("limited")).isEqualTo("ARRAY_LIMIT");
    }

    @Test
    void aPlacedJobWaitsForItsTasks() {
        cluster.submit("elastic", spec -> spec.getGroupsBuilder(0).setCount(3).setMinCount(1));
        assertThat(waits("elastic")).isEqualTo("GROWTH");

        cluster.stopsTasks(false);
        cluster.cancel("elastic");
        assertThat(waits("elastic")).isEqualTo("TASKS_STOPPING");

        cluster.stopsTasks(true);
        assertThat(waits("elastic")).isEqualTo("UNSPECIFIED");
    }

    @Test
    void aFollowerKnowsGatesButNotTheQueue() {
        JobWaits follower = new JobWaits(job -> Optional.empty());
        cluster.submit("running", spec -> spec.getGroupsBuilder(0).setCount(2));
        cluster.submit("held", spec -> spec.setHeld(true));
        cluster.submit("queued", spec -> {});

        assertThat(follower.of(cluster.server.state(), cluster.job("held"), false))
                .isPresent();
        assertThat(follower.of(cluster.server.state(), cluster.job("queued"), false))
                .isEmpty();
    }

    @Test
    void aSilentNodeComesBeforeTheReasonOfTheJobsPhase() {
        LoneServer server = LoneServer.leading();
        server.core().agents().hello(new NoAgent(), LoneServer.hello("n1", "i", 2));
        server.settle();
        Stream.of("first", "second", "third").forEach(name -> server.submit(LoneServer.job(name, 1, 1_000)));
        server.advance(500);
        JobWaits waits = new JobWaits(server.core().scheduling()::waitReason);
        List<WaitReason> reasons = new ArrayList<>();
        server.state()
                .jobs()
                .forEach(entry -> reasons.add(
                        waits.of(server.state(), entry.job(), reasons.isEmpty()).orElseThrow()));

        assertThat(reasons)
                .extracting(WaitReason::getCode)
                .containsExactly(
                        WaitCode.WAIT_CODE_NODE_UNRESPONSIVE,
                        WaitCode.WAIT_CODE_TASKS_STARTING,
                        WaitCode.WAIT_CODE_RESOURCES);
    }
}

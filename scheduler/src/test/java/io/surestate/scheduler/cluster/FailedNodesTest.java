package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.scheduler.estimate.Explainer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailedNodesTest {
    private static final String NO_LAUNCH = "cannot be started: working directory /shared: No such file or directory";
    private static final String CRASH = "exit code 1";
    private static final long BACKOFF = 1_000;

    private final TestCluster cluster = new TestCluster();

    private static Job.Builder retried(int tasks) {
        Job.Builder job = job("t", "train", tasks, 4, 0);
        job.getSpecBuilder().getRetryBuilder().setMaxAttempts(10).setBackoffMaxMillis(BACKOFF);
        return job;
    }

    private String fail(String reason) {
        String node = cluster.fail("train", reason);
        cluster.pass(BACKOFF);
        return node;
    }

    @ParameterizedTest
    @ValueSource(strings = {NO_LAUNCH, CRASH})
    void retriesVisitTheOtherNodesFirstAndThenAllAgain(String reason) {
        cluster.nodes(3, "h", 4).run(retried(1));
        List<String> visited = Stream.generate(() -> fail(reason)).limit(6).toList();
        assertThat(visited.subList(0, 3)).doesNotHaveDuplicates();
        assertThat(visited.subList(3, 6)).doesNotHaveDuplicates();
    }

    @Test
    void aJobReturnsAtOnceIfNoOtherUsableNodesCouldHoldIt() {
        cluster.nodes(2, "h", 4).nodes(1, "small", 2).run(retried(2));
        fail(NO_LAUNCH);
        assertThat(cluster.nodesOf("train")).containsExactlyInAnyOrder("h-0", "h-1");
    }

    @Test
    void afterAFailedLaunchItWaitsForABusyNodeAndHoldsBackNoOtherJob() {
        cluster.nodes(2, "h", 4).submit(job("t", "busy", 1, 4, 0), 10 * MINUTE);
        cluster.run(retried(1));
        String bad = fail(NO_LAUNCH);
        assertThat(cluster.reason("train")).contains("it avoids " + bad + ", where it failed");
        assertThat(cluster.waitReason("train")).isEqualTo("FAILED_NODES");
        JobExplanation why = Explainer.explain(cluster.snapshot("train"), cluster.live("train"));
        assertThat(why.getBindingConstraint()).isEqualTo("failedNodes");
        cluster.pass(6 * MINUTE);
        cluster.submit(job("t", "same-size", 1, 4, 0), MINUTE);
        cluster.settle();
        assertThat(cluster.nodesOf("same-size")).containsExactly(bad);
        cluster.pass(5 * MINUTE);
        assertThat(cluster.nodesOf("train")).hasSize(1).doesNotContain(bad);
    }

    @Test
    void theWaitEndsWhenTheOtherNodeIsLost() {
        cluster.nodes(2, "h", 4).run(job("t", "busy", 1, 4, 0));
        cluster.run(retried(1));
        String bad = fail(NO_LAUNCH);
        cluster.health(cluster.nodesOf("busy").get(0), DeviceHealth.DEVICE_HEALTH_UNHEALTHY);
        cluster.settle();
        assertThat(cluster.nodesOf("train")).containsExactly(bad);
    }

    @Test
    void oneCrashCostsNoWaitAndASecondOnTheSameNodeABoundedOne() {
        cluster.nodes(2, "h", 4).run(job("t", "busy", 1, 4, 0));
        cluster.run(retried(1));
        String node = fail(CRASH);
        assertThat(fail(CRASH)).isEqualTo(node);
        cluster.pass(JobLimits.OTHER_NODES_WAIT_MILLIS_MAX - MINUTE);
        assertThat(cluster.nodesOf("train")).isEmpty();
        cluster.pass(MINUTE);
        assertThat(cluster.nodesOf("train")).containsExactly(node);
    }

    @Test
    void anElasticGangKeepsItsSizeAfterACrashAndLeavesOutANodeThatCannotLaunchIt() {
        Job.Builder elastic = retried(3);
        elastic.getSpecBuilder().getGroupsBuilder(0).setMinCount(1);
        cluster.nodes(3, "h", 4).run(elastic);
        fail(CRASH);
        assertThat(cluster.nodesOf("train")).hasSize(3);
        String bad = fail(NO_LAUNCH);
        cluster.pass(HOUR);
        assertThat(cluster.nodesOf("train")).hasSize(2).doesNotContain(bad);
    }

    @Test
    void aNodeThatFailsStartsIsUsedLastAndStillUsed() {
        cluster.nodes(2, "h", 4);
        for (int i = 0; i < NodeLimits.START_FAILURES_MIN; i++) {
            cluster.run(job("t", "broken", 1, 4, 0));
            assertThat(cluster.fail("broken", NO_LAUNCH)).isEqualTo("h-0");
        }
        cluster.run(job("t", "first", 1, 4, 0));
        cluster.run(job("t", "second", 1, 4, 0));
        assertThat(cluster.nodesOf("first")).containsExactly("h-1");
        assertThat(cluster.nodesOf("second")).containsExactly("h-0");
    }
}

package io.surestate.server.subsystem.service;

import static io.surestate.server.subsystem.service.ServiceCluster.oneGpu;
import static io.surestate.server.subsystem.service.ServiceCluster.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceWait;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScalingTest {
    private final ServiceCluster at = new ServiceCluster(6);

    @BeforeEach
    void start() {
        Service.Builder service = spec("v1", 0).clearReplicas();
        service.getTemplateBuilder().setPriority(10);
        service.getScalingBuilder()
                .setMin(1)
                .setMax(4)
                .addMetrics("queue")
                .setTarget(10)
                .setDownDelayMillis(60_000);
        at.start(service);
    }

    private int desiredAfter(int seconds, double load) {
        at.load = Double.isNaN(load) ? OptionalDouble.empty() : OptionalDouble.of(load);
        at.pass(seconds);
        return at.status().getDesired();
    }

    @Test
    void itScalesUpAtOnceWithinItsMaximumAndDownToTheHighestNeedOfTheDelay() {
        assertThat(desiredAfter(1, 25)).isEqualTo(3);
        assertThat(desiredAfter(10, 1_000)).isEqualTo(4);
        assertThat(desiredAfter(20, 0)).isEqualTo(4);
        assertThat(desiredAfter(10, 20)).isEqualTo(4);
        assertThat(desiredAfter(35, 0)).isEqualTo(2);
        assertThat(desiredAfter(65, 0)).isOne();
        assertThat(at.cluster.running()).containsExactly("chat-1");
    }

    @Test
    void aLoadThatFallsInStepsIsFollowedAfterOneDelay() {
        assertThat(desiredAfter(10, 40)).isEqualTo(4);
        assertThat(desiredAfter(5, 30)).isEqualTo(4);
        assertThat(desiredAfter(50, 0)).isEqualTo(4);
        assertThat(desiredAfter(15, 0)).isOne();
    }

    @Test
    void timeWithoutReadingsChangesNothingAndDoesNotCount() {
        assertThat(desiredAfter(10, 30)).isEqualTo(3);
        assertThat(desiredAfter(30, 0)).isEqualTo(3);
        assertThat(desiredAfter(300, Double.NaN)).isEqualTo(3);
        assertThat(at.status().getWaitsFor()).isEqualTo(ServiceWait.SERVICE_WAIT_METRICS);
        assertThat(desiredAfter(20, 0)).isEqualTo(3);
        assertThat(desiredAfter(15, 0)).isOne();
    }

    @Test
    void aMissingReadingCountsAsZeroForGrowthAndForbidsShrinking() {
        assertThat(desiredAfter(10, 20)).isEqualTo(2);
        at.unread.add("chat-1");

        assertThat(desiredAfter(1, 60)).isEqualTo(3);
        assertThat(desiredAfter(100, 0)).isGreaterThanOrEqualTo(3);
    }

    @Test
    void aReplicaThatIsTooBusyForItsProbeStillCounts() {
        at.failing.add("chat-1");
        at.pass(2);
        assertThat(at.ready()).isEmpty();

        assertThat(desiredAfter(1, 30)).isEqualTo(3);
    }

    @Test
    void itAsksForFourMoreReplicasThanAreReadyOrForTwiceAsMany() {
        ServiceCluster large = new ServiceCluster(7);
        Service.Builder service = spec("v1", 0).clearReplicas();
        service.getScalingBuilder().setMax(100).addMetrics("queue").setTarget(1);
        large.start(service);
        large.load = OptionalDouble.of(1_000);
        Set<Integer> asked = new TreeSet<>();
        for (int second = 0; second < 20; second++) {
            large.pass(1);
            asked.add(large.status().getDesired());
        }

        assertThat(asked).containsExactly(5, 10, 14);
    }

    @Test
    void replicasShrinkElasticTrainingWhichGrowsAgainWithoutARestart() {
        at.allowPreemption();
        at.cluster.submit(
                "train", job -> oneGpu(job.getGroupsBuilder(0).setCount(5).setMinCount(2)));
        assertThat(at.runningTasks("train")).isEqualTo(5);

        assertThat(desiredAfter(10, 30)).isEqualTo(3);
        assertThat(at.ready()).hasSize(3);
        assertThat(at.runningTasks("train")).isEqualTo(3);

        assertThat(desiredAfter(70, 0)).isOne();
        assertThat(at.runningTasks("train")).isEqualTo(5);
        assertThat(at.cluster.job("train").getStatus().getPreemptions()).isZero();
    }
}

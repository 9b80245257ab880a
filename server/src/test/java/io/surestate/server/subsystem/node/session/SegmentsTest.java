package io.surestate.server.subsystem.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.SegmentLimits;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Segment;
import io.surestate.api.v1.SegmentPeer;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SegmentsTest {
    private static BatchCluster twoNodes(int level) {
        return new BatchCluster(level)
                .node("n1", 32, spec -> spec.addAddresses("10.0.0.1"))
                .node("n2", 32, spec -> spec.addAddresses("10.0.0.2"));
    }

    private static String submit(BatchCluster cluster, String name) {
        return cluster.submit(name, spec -> {
                    spec.getNetworkBuilder().setIsolate(true);
                    spec.getGroupsBuilder(0).setCount(2).getTopologyBuilder().setSpread("node");
                })
                .getUid();
    }

    private static DesiredState desired(BatchCluster cluster, String node) {
        return DesiredTasks.of(new GangRanks(cluster.server.state()), node, StartData.NONE);
    }

    @Test
    void eachJobHasItsOwnPortsWhichItsPeersKnowUntilNoneAreLeft() {
        BatchCluster cluster = twoNodes(FeatureLevels.NEWEST);
        IntStream.range(0, SegmentLimits.RANGES).forEach(i -> submit(cluster, "j" + i));

        List<Segment> first = desired(cluster, "n1").getSegmentsList();
        assertThat(first)
                .extracting(Segment::getPort)
                .hasSize(SegmentLimits.RANGES)
                .doesNotHaveDuplicates()
                .doesNotContain(0);
        assertThat(desired(cluster, "n2").getSegmentsList())
                .flatExtracting(Segment::getPeersList)
                .isEqualTo(first.stream()
                        .map(segment -> SegmentPeer.newBuilder()
                                .addAddresses("10.0.0.1")
                                .setPort(segment.getPort())
                                .build())
                        .toList());

        String uid = submit(cluster, "late");
        Job late = cluster.job("late");
        DesiredTask task = desired(cluster, "n1").getTasksList().stream()
                .filter(one -> one.getAllocation().getTask().getJobUid().equals(uid))
                .findFirst()
                .orElseThrow();
        assertThat(new Segments(cluster.server.state()).forStart(late, task).getStartError())
                .contains("no source ports are free");
    }

    @Test
    void noPortsAreRecordedBelowTheLevel() {
        BatchCluster cluster = twoNodes(FeatureLevels.TENANTS);
        submit(cluster, "a");
        assertThat(desired(cluster, "n1").getTasksList())
                .extracting(task -> task.getAllocation().getSegmentPort())
                .containsExactly(0);
    }
}

package io.surestate.server.subsystem.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.LiveUsage;
import io.surestate.statemachine.state.ClusterState;
import org.junit.jupiter.api.Test;

class LiveJobUsagesTest {
    private final UsageCluster leader = new UsageCluster();

    private LiveUsage usage() {
        ClusterState state = leader.cluster.server.state();
        return leader.live
                .of(state, state.liveJob("a", "j").orElseThrow())
                .orElseThrow()
                .getUsage();
    }

    @Test
    void aJobIsIdleOnlyWhileEveryTaskIsKnownToBe() {
        leader.submit("a", "j", 2);
        leader.report("j", 0, UsageCluster.idle(600));
        assertThat(usage().getIdleMillis()).as("one task not heard of").isZero();

        leader.report("j", 1, LiveUsage.newBuilder());
        assertThat(usage().hasDeviceUseMilli()).as("the tool gives no use").isFalse();
        assertThat(usage().getIdleMillis()).isZero();

        leader.report("j", 1, LiveUsage.newBuilder().setDeviceUseMilli(900));
        assertThat(usage().getDeviceUseMilli()).isEqualTo(450);
        assertThat(usage().getIdleMillis()).isZero();

        leader.report("j", 1, UsageCluster.idle(60));
        assertThat(usage().getIdleMillis()).isEqualTo(60_000);

        leader.cluster.advanceSeconds(31);
        assertThat(usage().getIdleMillis()).as("old samples").isZero();
    }

    @Test
    void aNewLeaderKnowsNoUse() {
        leader.submit("a", "j", 1);
        leader.report("j", 0, UsageCluster.idle(600));

        leader.cluster.newLeader();

        assertThat(usage()).isEqualTo(LiveUsage.getDefaultInstance());
    }
}

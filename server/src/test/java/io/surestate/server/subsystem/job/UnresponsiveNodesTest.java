package io.surestate.server.subsystem.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.NodeState;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.fixture.NoAgent;
import io.surestate.statemachine.state.JobEntry;
import org.junit.jupiter.api.Test;

class UnresponsiveNodesTest {
    private static final long UNTIL_SUSPECTED_MILLIS = 8_000;

    private final LoneServer server = LoneServer.leading();

    private JobEntry run(LeaseEnd end) {
        server.core().agents().hello(new NoAgent(), LoneServer.hello("n3", "i", 4));
        server.settle();
        Job.Builder job = LoneServer.job("train", 2, 1_000).toBuilder();
        job.getSpecBuilder().setOnLeaseEnd(end);
        server.submit(job.build());
        server.advance(500);
        return job();
    }

    private JobEntry job() {
        return server.state().liveJob("default", "train").orElseThrow();
    }

    private UnresponsiveNodes silent() {
        return UnresponsiveNodes.of(server.state(), job());
    }

    @Test
    void nothingIsSaidWhileEveryNodeAnswers() {
        run(LeaseEnd.LEASE_END_KEEP);
        assertThat(silent().some()).isFalse();
        assertThat(UnresponsiveNodes.byJob(server.state())).isEmpty();
    }

    @Test
    void aJobThatStaysOnALostNodeSaysSoAndWhatHelps() {
        String uid = run(LeaseEnd.LEASE_END_KEEP).job().getUid();
        server.advance(UNTIL_SUSPECTED_MILLIS);
        assertThat(silent().describe()).startsWith("node n3 is SUSPECTED, silent since 1970-01-01 00:16:4");
        assertThat(UnresponsiveNodes.byJob(server.state())).containsEntry(uid, NodeState.NODE_STATE_SUSPECTED);
        server.advance(LoneServer.LEASE_MILLIS + LoneServer.MARGIN_MILLIS);
        assertThat(job().job().getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_RUNNING);
        assertThat(silent().describe())
                .startsWith("node n3 is LOST, silent since 1970-01-01 00:16:4")
                .endsWith(
                        " UTC: 2 tasks may still run there (expected: it comes back, or once its machine has no power: "
                                + "ssctl node fence n3)");
        assertThat(silent().sinceMillis())
                .isEqualTo(server.node("n3").getStatus().getSuspectedMillis());
        assertThat(UnresponsiveNodes.byJob(server.state())).containsEntry(uid, NodeState.NODE_STATE_LOST);
    }

    @Test
    void aJobThatLeavesALostNodeByItselfNeedsNobody() {
        run(LeaseEnd.LEASE_END_STOP);
        server.advance(UNTIL_SUSPECTED_MILLIS);
        assertThat(silent().describe()).endsWith("or its lease expires and the tasks are killed)");
        server.advance(LoneServer.LEASE_MILLIS + LoneServer.MARGIN_MILLIS);
        assertThat(silent().some()).isFalse();
    }
}

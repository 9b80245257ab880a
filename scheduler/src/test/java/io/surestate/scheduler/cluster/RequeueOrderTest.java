package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RequeueJob;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which of two jobs gets the only node after the one that ran there was requeued. The second is more work, so only its age favors it. */
class RequeueOrderTest {
    private final TestCluster cluster = new TestCluster().nodes(1, "h", 4);

    @ParameterizedTest
    @CsvSource({
        "alice, false, 0, second",
        "alice, true, 0, second",
        "root, true, 0, first",
        "alice, false, 10, second",
        "root, true, 10, first"
    })
    void onlyItsOwnersRequeuePutsAJobBehindThoseThatWait(String caller, boolean operator, int raisedTo, String next) {
        cluster.run(TestCluster.job("t", "first", 1, 4, HOUR).setPrincipal("alice"));
        String uid = cluster.live("first").getUid();
        cluster.pass(MINUTE);
        cluster.submit(TestCluster.job("t", "second", 1, 4, 10 * HOUR).setPrincipal("bob"));
        cluster.cluster.apply(Envelope.newBuilder()
                .setPrincipal("root")
                .setAmendJob(AmendJob.newBuilder()
                        .setTenant("t")
                        .setJob(uid)
                        .setPriority(raisedTo)
                        .setMayRaise(true)
                        .setMayExtend(true)));
        cluster.pass(MINUTE);

        cluster.cluster.apply(Envelope.newBuilder()
                .setPrincipal(caller)
                .setRequeueJob(
                        RequeueJob.newBuilder().setTenant("t").setJob(uid).setByOperator(operator)));
        cluster.cluster.stop(uid);
        cluster.settle();

        assertThat(cluster.runningNames()).containsExactly(next);
    }
}

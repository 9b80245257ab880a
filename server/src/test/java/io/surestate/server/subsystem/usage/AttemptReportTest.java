package io.surestate.server.subsystem.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.FailingNode;
import io.surestate.api.v1.ListFailingNodesResponse;
import io.surestate.server.fixture.BatchCluster;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AttemptReportTest {
    @Test
    void namesTheNodeOnWhichTheAttemptsOfSeveralUsersFail() {
        BatchCluster cluster = new BatchCluster();
        IntStream.range(0, 4).forEach(node -> cluster.node("n" + node, 1));
        for (int round = 0; round < 12; round++) {
            String user = "u" + round % 4;
            for (int job = 0; job < 4; job++) {
                cluster.submit(
                        "j" + round + "-" + job,
                        spec -> spec.addAnnotationsBuilder()
                                .setKey(JobClasses.USER_ANNOTATION)
                                .setValue(user));
            }
            cluster.advanceSeconds(60);
            for (String job : cluster.running()) {
                if (cluster.tasks(job).get(0).getNode().equals("n2")) {
                    cluster.fail(job);
                } else {
                    cluster.succeed(job);
                }
            }
        }

        ListFailingNodesResponse report = AttemptReport.of(cluster.view(), cluster.inSeconds(0));

        assertThat(report.getAttempts()).isEqualTo(48);
        assertThat(report.getNodesList())
                .extracting(FailingNode::getNode, FailingNode::getFailures, FailingNode::getUsers)
                .containsExactly(tuple("n2", 12, 4));
        assertThat(AttemptReport.of(cluster.view(), cluster.inSeconds(31 * 86_400))
                        .getNodesList())
                .isEmpty();
    }
}

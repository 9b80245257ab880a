package io.surestate.server.subsystem.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodeTemplate;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.subsystem.job.JobAdmission;
import io.surestate.statemachine.resource.ResourceKinds;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The estimate that a region gives its peers, while the only node of its pool is off. */
class DraftEstimateTest extends QueueFixture {
    @BeforeEach
    void putPool() {
        NodePool pool = NodePool.newBuilder()
                .setName("cloud")
                .setProvider("p")
                .addNodes("c1")
                .setTemplate(NodeTemplate.newBuilder().setCores(1).setMemoryBytes(8L << 30))
                .build();
        cluster.run(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder()
                        .addResources(ConfigResource.newBuilder().setPool(ResourceKinds.POOL.admit(pool)))));
    }

    private JobExplanation estimate() {
        return answer(queries.explainDraft(
                cluster.view(), JobAdmission.admit(LoneServer.job("draft", 1, 1_000), "default", "anonymous"), false));
    }

    @Test
    void countsOnTheNodeThatThePoolWouldStart() {
        JobExplanation explanation = estimate();

        assertThat(explanation.getReason()).contains("the start of 1 node of pool cloud");
        assertThat(explanation.getExpectedStartMillis()).isPositive();
    }

    @Test
    void doesNotCountOnANodeThatAnEarlierJobGets() {
        cluster.submit("earlier", spec -> {});

        assertThat(estimate().getExpectedStartMillis()).isZero();
    }
}

package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetNodeRequest;
import io.surestate.api.v1.GetNodeResponse;
import io.surestate.api.v1.GetTopologyRequest;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeUsage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The summary of the topology waits in the leader's pool of queries, and listings of nodes must not depend on it. */
class OptionalTopologyTest {
    private final FakeCluster cluster = new FakeCluster();

    OptionalTopologyTest() {
        Node.Builder idle = Node.newBuilder().setName("node-a");
        idle.getSpecBuilder().addDomainsBuilder().setLevel("rack").setName("r1");
        idle.getStatusBuilder().setState(NodeState.NODE_STATE_READY);
        cluster.replies.put(
                ListNodesRequest.class,
                ListNodesResponse.newBuilder()
                        .addNodes(idle)
                        .addUsages(NodeUsage.newBuilder().setCpuMillicoresTotal(8_000))
                        .build());
        cluster.replies.put(
                GetNodeRequest.class, GetNodeResponse.newBuilder().setNode(idle).build());
        cluster.replies.put(GetTopologyRequest.class, FakeCluster.refusal(ErrorCode.ERROR_CODE_INTERNAL, "no summary"));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"slurm sinfo", "get nodes", "get node node-a"})
    void aListingPrintsWithoutARefusedSummary(String line) {
        CommandRun run = CommandRun.of(cluster, line.split(" "));

        assertThat(cluster.requests).hasAtLeastOneElementOfType(GetTopologyRequest.class);
        assertThat(run.err()).isEmpty();
        assertThat(run.code()).isZero();
        assertThat(run.out()).contains("node-a");
    }

    @Test
    void aListingGivesASlowSummaryLittleTime() {
        cluster.topologyHangs = true;

        CommandRun run = CommandRun.of(cluster, "slurm", "sinfo", "-h", "-o", "%T");

        assertThat(run.out()).isEqualTo("idle\n");
        assertThat(cluster.topologyDeadlinesMillis).allMatch(millis -> millis <= 1_500);
    }

    @Test
    void topologyShowNeedsIt() {
        CommandRun run = CommandRun.of(cluster, "topology", "show");

        assertThat(run.code()).isNotZero();
        assertThat(run.err()).contains("no summary");
    }
}

package io.surestate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.cli.CommandRun;
import io.surestate.cli.FakeCluster;
import org.junit.jupiter.api.Test;

class NodeListTest {
    @Test
    void saysHowToAddANodeIfThereIsNone() {
        try (FakeCluster cluster = new FakeCluster()) {
            cluster.replies.put(ListNodesRequest.class, ListNodesResponse.getDefaultInstance());

            CommandRun run = CommandRun.of(cluster, "node", "list");

            assertThat(run.out()).isEmpty();
            assertThat(run.err()).contains("start surestate-agent").doesNotContain("yet");
            assertThat(run.code()).isZero();
        }
    }
}

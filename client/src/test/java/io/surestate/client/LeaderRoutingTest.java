package io.surestate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SubmitJobRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaderRoutingTest {
    private static final Duration CALL = Duration.ofSeconds(30);
    private static final int CALLS = 20 * LeaderRouting.FORWARDED_PER_ATTEMPT;

    private final FakeServer follower = new FakeServer();
    private final FakeServer leader = new FakeServer();
    private ClusterClient client;

    @AfterEach
    void stop() {
        client.close();
        follower.close();
        leader.close();
    }

    @Test
    void forwardedMutationsMoveTheClientToTheLeader() {
        connect(leader.endpoint(), leader.endpoint());
        await().pollInterval(Duration.ofMillis(1)).atMost(CALL).until(() -> {
            submit();
            return !leader.submitted.isEmpty();
        });
        assertThat(follower.submitted).hasSizeGreaterThan(LeaderRouting.FORWARDED_PER_ATTEMPT);
        assertThat(client.endpoints().current()).isEqualTo(leader.endpoint());
    }

    @Test
    void readsStayAtTheFollower() {
        connect(leader.endpoint(), leader.endpoint());
        for (int i = 0; i < CALLS; i++) {
            client.call(JobsGrpc.getGetJobMethod(), GetJobRequest.getDefaultInstance(), CALL);
        }
        assertThat(follower.read).hasSize(CALLS);
    }

    @Test
    void aLeaderThatIsNotListedIsNotUsed() {
        connect(follower.endpoint(), leader.endpoint());
        assertThatMutationsStayAtTheFollower();
    }

    @Test
    void aLeaderThatDoesNotAnswerThisClientIsNotUsed() throws IOException {
        try (ServerSocket mute = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Endpoint hidden = new Endpoint("127.0.0.1", mute.getLocalPort());
            connect(hidden, hidden);
            assertThatMutationsStayAtTheFollower();
        }
    }

    private void connect(Endpoint listed, Endpoint named) {
        follower.leader = named;
        client = new ClusterClient(List.of(follower.endpoint(), listed), new Random(1));
    }

    private void assertThatMutationsStayAtTheFollower() {
        for (int i = 0; i < CALLS; i++) {
            submit();
            assertThat(client.endpoints().current()).isEqualTo(follower.endpoint());
        }
    }

    private void submit() {
        client.call(JobsGrpc.getSubmitJobMethod(), SubmitJobRequest.getDefaultInstance(), CALL);
    }
}

package io.surestate.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.Status;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.SubmitJobResponse;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.log.Leadership;
import io.surestate.server.replication.log.ReplicatedLog;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.replication.peer.ServerChannels;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class LeaderCallsTest {
    /** Otherwise a client waits out one attempt at the follower, and then another at the old leader. */
    @Test
    void endsARequestThatWasForwardedToAFrozenLeaderOnceThatIsReplaced() throws Exception {
        AtomicReference<Leadership> leadership = new AtomicReference<>(Leadership.follower(1, Optional.of("s2")));
        ReplicatedLog log = (ReplicatedLog) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ReplicatedLog.class},
                (self, method, args) -> leadership.get());
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerChannels channels = new ServerChannels(
                        () -> List.of(new Voter(
                                "s2", "127.0.0.1:" + frozen.getLocalPort(), "127.0.0.1:" + frozen.getLocalPort())),
                        Optional.empty())) {
            CompletableFuture<SubmitJobResponse> answer = Callers.with(Context.ROOT, Identity.getDefaultInstance())
                    .call(() -> new LeaderCalls(log, "s1", channels)
                            .unary(JobsGrpc.getSubmitJobMethod(), SubmitJobRequest.getDefaultInstance()));

            leadership.set(Leadership.follower(2, Optional.of("s3")));

            assertThatThrownBy(answer::join).hasMessageContaining("UNAVAILABLE: leader s2 was replaced");
        }
    }

    @Test
    void namesALeaderThatIsTooOldForTheRequest() {
        assertThat(LeaderCalls.attributed(Status.UNIMPLEMENTED.asRuntimeException(), "s2"))
                .isInstanceOf(Refused.class)
                .hasMessageStartingWith("leader: s2 does not support this request");
    }

    @Test
    void passesOtherFailuresOn() {
        Throwable explained =
                Refused.of(ErrorCode.ERROR_CODE_UNSUPPORTED, "level: 9").toGrpc();
        Throwable gone = Status.UNAVAILABLE.asRuntimeException();
        assertThat(LeaderCalls.attributed(explained, "s2")).isSameAs(explained);
        assertThat(LeaderCalls.attributed(gone, "s2")).isSameAs(gone);
    }
}

package io.surestate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class RepliesTest {
    private final Refused late = Refused.outcomeUnknown("commit: not confirmed in time");

    @Test
    void aLeaderThatGoesAwayWhileItIsAskedLeavesNoTextOfTheNetwork() {
        Throwable reported = Replies.toGrpc(
                Status.UNAVAILABLE.withDescription("io exception").asRuntimeException(), late);
        assertThat(reported)
                .hasMessage(
                        "UNAVAILABLE: UNAVAILABLE: leader: did not answer this server (expected: one that does; another is "
                                + "elected soon)");
    }

    @Test
    void whatTheLeaderSaidIsPassedOnAsItIs() {
        Throwable said =
                Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "quorum: lost").toGrpc();
        assertThat(Replies.toGrpc(said, late)).isSameAs(said);
    }

    @Test
    void onlyTheWaitForAConfirmationIsBlamedOnTheQuorum() {
        assertThat(refusalOf(new CompletableFuture<>())).hasMessageContaining("quorum");
        assertThat(refusalOf(CompletableFuture.completedFuture(CompletableFuture::new)))
                .hasMessageContaining("UNAVAILABLE: answer: not computed in time")
                .hasMessageNotContaining("quorum");
    }

    private static Throwable refusalOf(CompletableFuture<Supplier<CompletableFuture<String>>> confirmed) {
        CompletableFuture<Throwable> refusal = new CompletableFuture<>();
        StreamObserver<String> caller = new StreamObserver<>() {
            @Override
            public void onNext(String reply) {
                refusal.cancel(false);
            }

            @Override
            public void onError(Throwable failure) {
                refusal.complete(failure);
            }

            @Override
            public void onCompleted() {}
        };
        return RequestDeadline.within(1, () -> {
            Replies.confirmedRead(caller, () -> confirmed);
            return refusal.join();
        });
    }
}

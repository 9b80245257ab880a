package io.surestate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;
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
}

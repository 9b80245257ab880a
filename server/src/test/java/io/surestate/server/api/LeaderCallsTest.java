package io.surestate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;
import org.junit.jupiter.api.Test;

class LeaderCallsTest {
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

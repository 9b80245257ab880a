package io.surestate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ErrorCode;
import io.surestate.server.fixture.LoneServer;
import io.surestate.statemachine.decision.FeatureLevels;
import org.junit.jupiter.api.Test;

class FeatureLevelRefusalTest {
    @Test
    void aClusterThatIsBeingSetUpAsksForARetryAndAnOldOneForARaise() {
        assertThat(code(new LoneServer())).isEqualTo(ErrorCode.ERROR_CODE_UNAVAILABLE);
        assertThat(code(LoneServer.leading(FeatureLevels.OLDEST_SERVED))).isEqualTo(ErrorCode.ERROR_CODE_ILLEGAL_STATE);
    }

    private static ErrorCode code(LoneServer server) {
        return Problems.belowLevel(server.core().applyLoop().views().newest(), FeatureLevels.NEWEST)
                .orElseThrow()
                .detail()
                .getCode();
    }
}

package io.surestate.statemachine.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.log.v1.SubmitJob;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.StateLoader;
import org.junit.jupiter.api.Test;

class OutcomeLimitTest {
    private static Envelope submit(String principal) {
        return Envelope.newBuilder()
                .setRequest(new Caller("t", principal).request("next"))
                .setExpiresMillis(2)
                .setSubmitJob(SubmitJob.getDefaultInstance())
                .build();
    }

    @Test
    void aPrincipalThatNeverAcknowledgesDoesNotLockOutItsTenant() {
        StateLoader loader = new StateLoader();
        for (int i = 0; i < ApiLimits.REQUESTS_PER_PRINCIPAL_MAX; i++) {
            loader.add(RequestOutcome.newBuilder()
                    .setKey(new Caller("t", "careless").request("r" + i))
                    .setOutcome(Outcomes.accepted())
                    .build());
        }
        ClusterState state = loader.build(1, 1);
        RequestDeduplicator requests = new RequestDeduplicator();
        TestCluster.assertRefused(
                requests.answer(state, submit("careless"), 1).orElseThrow(), ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED);
        TestCluster.assertRefused(
                requests.answer(state, submit("portal:careless:ann"), 1).orElseThrow(),
                ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED);
        assertThat(requests.answer(state, submit("colleague"), 1)).isEmpty();
    }
}

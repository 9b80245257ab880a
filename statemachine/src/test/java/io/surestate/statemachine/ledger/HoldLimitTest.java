package io.surestate.statemachine.ledger;

import static io.surestate.statemachine.fixture.Plans.device;
import static io.surestate.statemachine.fixture.Plans.hold;
import static io.surestate.statemachine.fixture.Plans.named;
import static io.surestate.statemachine.fixture.Plans.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.Core;
import io.surestate.statemachine.Decision;
import io.surestate.statemachine.decision.ApplyContext;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.value.HoldOwner;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HoldLimitTest {
    private final TestCluster cluster = TestCluster.with();
    private final Core core = new Core((index, command, fault) -> {});
    private final Envelope command;

    HoldLimitTest() {
        cluster.run(Commands.register(Plans.accelerated("n1", 2)));
        command = hold(30_000, named("a", on(cluster, "n1", device(0))));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** A tenant with that many active holds, and ended ones up to the limit. */
    private ClusterState full(int level, int active) {
        ClusterState state = cluster.state();
        state = state.apply(new Change.MetaPut(
                state.meta().toBuilder().setFeatureLevel(level).build()));
        for (int i = 0; i < LedgerLimits.HOLDS_PER_TENANT_MAX; i++) {
            Hold.Builder hold = Hold.newBuilder()
                    .setId("%05d".formatted(i))
                    .setTenant(command.getTenant())
                    .setPrincipal("careless")
                    .setExpiresMillis(cluster.timeMillis() + 100_000);
            state = state.apply(new Change.HoldPut(
                    i < active
                            ? hold.setState(HoldState.HOLD_STATE_STANDING).build()
                            : hold.setState(HoldState.HOLD_STATE_RELEASED)
                                    .setEndedMillis(cluster.timeMillis() + i)
                                    .build()));
        }
        return state;
    }

    private Decision decide(ClusterState state) {
        return core.decide(
                state, command, new ApplyContext(100, TestCluster.TERM, cluster.timeMillis(), cluster.timeMillis(), 0));
    }

    private static void assertExhausted(Outcome outcome, String message) {
        assertThat(outcome.getRejected().getCode()).isEqualTo(ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED);
        assertThat(outcome.getRejected().getMessage()).endsWith(message);
    }

    @Test
    void endedHoldsCountAtTheFirstLevel() {
        assertExhausted(
                decide(full(FeatureLevels.FIRST, 3)).outcome(), "those that ended within the last hour included)");
    }

    @Test
    void theOldestEndedHoldIsForgottenForANewOneFromTheSecondLevelOn() {
        Decision decision = decide(full(FeatureLevels.ONLY_ACTIVE_HOLDS_COUNT, 3));
        assertThat(decision.outcome().getPlan().hasHold()).isTrue();
        assertThat(decision.changes()).contains(new Change.HoldRemoved("00003"));
        assertThat(decision.next().holdTable().activeHoldsOf(HoldOwner.tenant(command.getTenant())))
                .isEqualTo(4);
        assertThat(decision.next().holdTable().holdsOf(HoldOwner.tenant(command.getTenant())))
                .isEqualTo(LedgerLimits.HOLDS_PER_TENANT_MAX);
    }

    @Test
    void activeHoldsAreNeverForgotten() {
        ClusterState state = full(FeatureLevels.ONLY_ACTIVE_HOLDS_COUNT, LedgerLimits.HOLDS_PER_TENANT_MAX);
        Decision decision = decide(state);
        assertExhausted(decision.outcome(), "(expected: at most 10000 of one tenant)");
        assertThat(decision.changes()).isEqualTo(List.of());
    }

    @Test
    void aPrincipalAtTheLimitDoesNotBlockItsTenant() {
        ClusterState state = full(FeatureLevels.HOLDS_PER_PRINCIPAL, LedgerLimits.HOLDS_PER_TENANT_MAX);
        assertThat(decide(state).outcome().getPlan().hasHold()).isTrue();
        Decision own = core.decide(
                state,
                command.toBuilder().setPrincipal("careless").build(),
                new ApplyContext(100, TestCluster.TERM, cluster.timeMillis(), cluster.timeMillis(), 0));
        assertExhausted(own.outcome(), "(expected: at most 10000 of one principal)");
    }
}

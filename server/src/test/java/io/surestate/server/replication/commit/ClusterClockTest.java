package io.surestate.server.replication.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.store.InMemoryStateStore;
import org.junit.jupiter.api.Test;

class ClusterClockTest {
    private long nanos = 5_000_000_000L;
    private final ClusterClock clock = new ClusterClock(() -> nanos, () -> 1_000);

    private void pass(long millis) {
        nanos += millis * 1_000_000;
    }

    private void apply(long timeMillis) {
        try (StateEngine empty = StateEngine.open(new InMemoryStateStore())) {
            ClusterMeta meta =
                    ClusterMeta.newBuilder().setTimeMillis(timeMillis).build();
            StateView view = empty.view();
            clock.follow(new StateView(view.state().apply(new Change.MetaPut(meta)), view.history(), 1, 1));
        }
    }

    @Test
    void onlyTheMonotonicClockAdvancesIt() {
        clock.seed();
        pass(250);
        assertThat(clock.millis()).isEqualTo(1_250);
    }

    @Test
    void uptimeIsNotReportedAsTheTimeOfANewCluster() {
        apply(0);
        pass(184);
        assertThat(clock.reportedMillis()).isZero();
        apply(10_000);
        pass(5);
        assertThat(clock.reportedMillis()).isEqualTo(10_005);
    }

    @Test
    void aFollowerGoesOnFromEachEntryThatItApplies() {
        apply(10_000);
        pass(5_000);
        apply(11_000);
        assertThat(clock.millis()).isEqualTo(11_000);
        pass(1);
        assertThat(clock.millis()).isEqualTo(11_001);
    }

    @Test
    void aLeaderIsNotMadeLateByTheTimeThatItsOwnEntriesTake() {
        apply(10_000);
        clock.lead(true);
        for (int i = 1; i <= 10; i++) {
            long proposed = clock.millis();
            pass(100);
            apply(proposed);
        }
        assertThat(clock.millis()).isEqualTo(11_000);
    }

    @Test
    void aLeaderNeverFallsBehindWhatItApplied() {
        clock.lead(true);
        apply(50_000);
        assertThat(clock.millis()).isEqualTo(50_000);
    }

    @Test
    void anInstalledStateSetsItToItsOwnTime() {
        apply(90_000);
        apply(70_000);
        pass(5);
        assertThat(clock.millis()).isEqualTo(70_005);
    }
}

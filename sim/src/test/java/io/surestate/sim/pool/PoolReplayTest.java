package io.surestate.sim.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.surestate.sim.batch.JobLog;
import io.surestate.sim.batch.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PoolReplayTest {
    /** Two jobs of three processors and 1,000 s, with a pause of 9,000 s, on two nodes of two processors. */
    private static PoolOutcome replay(Optional<PoolSetting> setting) {
        JobLog log = new JobLog.Builder()
                .add(0, 1_000, 1_000, 3, 1)
                .add(10_000, 1_000, 1_000, 3, 1)
                .build();
        return new PoolReplay(new Workload(log, 4, 0, List.of()), 2, setting, count -> {}).play();
    }

    @Test
    void aMachineThatIsAlwaysOnWastesThePause() {
        PoolOutcome outcome = replay(Optional.empty());
        assertThat(outcome.waste()).isCloseTo(9_000.0 / 11_000, within(1e-9));
        assertThat(outcome.meanWaitSeconds()).isZero();
    }

    @Test
    void aPoolWastesItsBootsItsIdleTimeAndItsShutdowns() {
        PoolOutcome outcome = replay(Optional.of(new PoolSetting(Duration.ofSeconds(100), Duration.ofSeconds(200), 0)));
        double wasted = 2 * 100 + 200 + 30;
        assertThat(outcome.waste()).isCloseTo(wasted / (wasted + 2_000), within(1e-9));
        assertThat(outcome.unusedProcessors()).isCloseTo(1 - 0.75 * 2_000 / (wasted + 2_000), within(1e-9));
        assertThat(outcome.meanWaitSeconds()).isEqualTo(100);
        assertThat(outcome.starts()).isEqualTo(4);
    }
}

package io.surestate.sim.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.surestate.sim.batch.JobLog;
import io.surestate.sim.batch.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolReplayTest {
    /** Two jobs of three processors and 1,000 s, with a pause of 9,000 s, on two nodes of two processors. */
    private static PoolOutcome replay(Optional<PoolSetting> setting) {
        JobLog log = new JobLog.Builder()
                .add(0, 1_000, 1_000, 3, 1)
                .add(10_000, 1_000, 1_000, 3, 1)
                .build();
        return new PoolReplay(new Workload(log, 4, 0, List.of()), 2, false, setting, count -> {}).play();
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

    /** Replays jobs on nodes of one processor that boot in 100 s and stay on for 100 s. */
    private static PoolOutcome pooled(int nodes, JobLog.Builder log) {
        Duration time = Duration.ofSeconds(100);
        return new PoolReplay(
                        new Workload(log.build(), nodes, 0, List.of()),
                        1,
                        false,
                        Optional.of(new PoolSetting(time, time, 0)),
                        count -> {})
                .play();
    }

    @ParameterizedTest
    @CsvSource({"1000, 1, 0", "9000, 2, 1"})
    void aJobWaitsForAnEndThatATimeLimitPromisesWithinOneBoot(long limit, int starts, int unused) {
        PoolOutcome outcome =
                pooled(2, new JobLog.Builder().add(0, 1_000, limit, 1, 1).add(1_050, 1_000, 1_000, 1, 1));

        assertThat(outcome.starts()).isEqualTo(starts);
        assertThat(outcome.unusedStarts()).isEqualTo(unused);
    }

    @Test
    void aJobBehindAReservationBootsNoNodeThatTheReservationWouldTake() {
        PoolOutcome outcome = pooled(
                6,
                new JobLog.Builder()
                        .add(0, 9_000, 9_000, 4, 1)
                        .add(200, 1_000, 1_000, 3, 2)
                        .add(300, 20_000, 20_000, 1, 3));

        assertThat(outcome.starts()).isEqualTo(4);
    }

    @Test
    void aJobBootsNoNodeThatTheNextReservationWouldTake() {
        PoolOutcome outcome = pooled(
                4,
                new JobLog.Builder()
                        .add(0, 20_000, 20_000, 1, 1)
                        .add(200, 1_000, 1_000, 1, 2)
                        .add(200, 1_000, 1_000, 4, 3)
                        .add(200, 50_000, 50_000, 1, 4));

        assertThat(outcome.unusedStarts()).isZero();
    }

    @Test
    void nodesBootAheadOfAStartThatIsCertainButNotOfOneThatIsPredicted() {
        JobLog.Builder log = new JobLog.Builder();
        IntStream.range(0, 3).forEach(run -> log.add(2_000L * run, 1_000, 9_000, 1, 1));
        PoolOutcome outcome = pooled(3, log.add(6_000, 9_000, 9_000, 1, 1).add(6_200, 1_000, 1_000, 3, 2));

        assertThat(outcome.unusedStarts()).isZero();
        assertThat(outcome.meanWaitSeconds()).isEqualTo((4 * 100 + 8_900) / 5.0);
    }

    @ParameterizedTest
    @CsvSource({"2000, 4", "9000, 5"})
    void aReservedNodeOutlastsItsIdleTimeOnlyIfTheStartIsNear(long run, int starts) {
        PoolOutcome outcome = pooled(
                4,
                new JobLog.Builder()
                        .add(0, run, run, 3, 1)
                        .add(0, 500, 500, 1, 2)
                        .add(200, 1_000, 1_000, 4, 3));

        assertThat(outcome.starts()).isEqualTo(starts);
    }

    @Test
    void aJobThatDoesNotStopAtItsLimitIsAwaitedForOnlyOneBoot() {
        PoolOutcome outcome =
                pooled(2, new JobLog.Builder().add(0, 9_000, 1_000, 1, 1).add(1_050, 1_000, 1_000, 1, 1));

        assertThat(outcome.meanWaitSeconds()).isEqualTo((100 + 250) / 2.0);
    }
}

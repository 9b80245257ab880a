package io.surestate.server.subsystem.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.SchedulerStatistics;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SchedulerCountersTest {
    private long nanos;
    private final SchedulerCounters counters = new SchedulerCounters(() -> nanos);

    @Test
    void aPassHasAnAgeUntilItEnds() {
        counters.passBegan(nanos);
        nanos += 7_000;
        assertThat(counters.read().getRunningPassMicros()).isEqualTo(7);

        counters.addPass(7_000, 30, 4, true);
        counters.addPass(1_000, 10, 0, false);

        SchedulerStatistics counted = counters.read();
        assertThat(counted.getRunningPassMicros()).isZero();
        assertThat(counted.getLastPassJobs()).isEqualTo(10);
        assertThat(counted.getTotalPassJobs()).isEqualTo(40);
        assertThat(counted.getPassesCutShort()).isOne();
    }

    @Test
    void aLongPassIsRecentForAtMostTenMinutes() {
        counters.addPass(9_000, 0, 0, false);
        nanos += TimeUnit.MINUTES.toNanos(5);
        counters.addPass(2_000, 0, 0, false);
        assertThat(counters.read().getLongestRecentPassMicros()).isEqualTo(9);

        nanos += TimeUnit.MINUTES.toNanos(5);
        assertThat(counters.read().getLongestRecentPassMicros()).isEqualTo(2);
        assertThat(counters.read().getLongestPassMicros()).isEqualTo(9);
    }

    @Test
    void aNewTermBeginsWithoutTheTroublesOfTheLast() {
        counters.addPass(9_000, 1, 1, true);
        counters.setJobsSetAside(2);
        counters.passBegan(nanos);
        nanos += 7_000;
        assertThat(counters.read().getJobsSetAside()).isEqualTo(2);

        counters.reset(5);

        assertThat(counters.read())
                .isEqualTo(SchedulerStatistics.newBuilder().setSinceMillis(5).build());
    }
}

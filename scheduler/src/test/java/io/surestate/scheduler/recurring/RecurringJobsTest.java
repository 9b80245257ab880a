package io.surestate.scheduler.recurring;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.DemandLimits;
import io.surestate.api.v1.JobSpec;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RecurringJobsTest {
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;

    private final RecurringJobs jobs = new RecurringJobs();

    @BeforeEach
    void watch() {
        jobs.watch(Set.of("a"));
    }

    private void add(String tenant, int kind, long time, long ran) {
        jobs.add(new Arrival(tenant, kind, "j" + kind, time, ran, JobSpec.getDefaultInstance(), HOUR));
    }

    private void add(LongStream times) {
        times.forEach(time -> add("a", 1, time, HOUR));
    }

    private static LongStream days(int from, int to) {
        return LongStream.range(from, to).map(day -> day * DAY);
    }

    private List<Long> expected(long now) {
        return jobs.expected(now).stream().map(job -> job.rhythm().next()).toList();
    }

    @Test
    void needsFiveArrivalsOfAWatchedTenantInAnyOrder() {
        days(0, 9).forEach(time -> add("b", 1, time, HOUR));
        add(LongStream.of(4 * DAY, DAY, 3 * DAY, DAY, 2 * DAY));
        assertThat(expected(4 * DAY)).isEmpty();

        add(days(0, 1));
        assertThat(expected(4 * DAY)).containsExactly(5 * DAY);
    }

    @Test
    void aJobThatMissedItsTimeIsExpectedOnlyAfterItIsOnTimeAgain() {
        add(days(0, 9));
        assertThat(expected(9 * DAY + HOUR)).isEmpty();

        add(LongStream.of(9 * DAY + 11 * HOUR));
        assertThat(expected(9 * DAY + 12 * HOUR)).isEmpty();
        add(days(10, 11));
        assertThat(expected(10 * DAY)).containsExactly(11 * DAY);
    }

    @Test
    void ignoresOneRunOfAHundredTimesTheLength() {
        add(days(0, 8));
        add("a", 1, 8 * DAY, 100 * HOUR);

        assertThat(jobs.expected(8 * DAY)).extracting(RecurringJob::runTime).containsExactly(HOUR);
    }

    @Test
    void followsAScheduleThatChangesOvernight() {
        add(days(0, 20));
        add(days(20, 25).map(time -> time + 7 * HOUR));

        assertThat(expected(24 * DAY + 8 * HOUR)).containsExactly(25 * DAY + 7 * HOUR);
    }

    @Test
    void skipsTheWeekend() {
        add(days(0, 26).filter(time -> time / DAY % 7 < 5));

        assertThat(expected(25 * DAY)).containsExactly(28 * DAY);
    }

    @Test
    void randomArrivalsRarelyLookRegular() {
        SplittableRandom random = new SplittableRandom(1);
        long regular = IntStream.range(0, 1_000)
                .filter(any -> Rhythm.of(random.longs(24, 0, 24 * DAY).sorted().toArray())
                        .isPresent())
                .count();

        assertThat(regular).isLessThan(20);
    }

    @Test
    void aFloodOfOtherJobsDoesNotDisplaceARecurringOne() {
        add(days(0, 6));
        IntStream.range(2, 1_000).forEach(kind -> add("a", kind, 5 * DAY + kind, MINUTE));

        assertThat(expected(5 * DAY + HOUR)).containsExactly(6 * DAY);
    }

    @Test
    void remembersALimitedNumberOfKinds() {
        for (int kind = 0; kind < 200; kind++) {
            for (int day = 0; day < 5; day++) {
                add("a", kind, (1_000L * kind + day) * DAY, HOUR);
            }
        }

        assertThat(jobs.expected(0)).hasSize(DemandLimits.RECURRING_KINDS_PER_TENANT_MAX);
    }
}

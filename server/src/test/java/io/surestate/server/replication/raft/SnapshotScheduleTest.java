package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.state.Change;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SnapshotScheduleTest {
    private static final long START = 1_000;
    private final SnapshotSchedule schedule = new SnapshotSchedule(100, START - SnapshotSchedule.START_GRACE.toNanos());

    @BeforeEach
    void writeTheFirst() {
        schedule.begin(START);
        schedule.end(START);
    }

    private static AppliedEntry entry(int commands, int changes) {
        return new AppliedEntry(
                1,
                0,
                Collections.nCopies(commands, Outcome.getDefaultInstance()),
                Collections.nCopies(changes, new Change.NodeRemoved("n")));
    }

    private void count(int entries, int commands) {
        for (int i = 0; i < entries; i++) {
            schedule.count(entry(commands, commands), 1);
        }
    }

    @Test
    void isDueAfterManyEntries() {
        count(99, 1);
        assertThat(schedule.isDue(START)).isFalse();
        count(1, 1);
        assertThat(schedule.isDue(START)).isTrue();
    }

    @Test
    void isDueAfterManyCommandsInFewEntries() {
        count(5, 1_000);
        assertThat(schedule.isDue(START)).isFalse();
        count(90, 1_000);
        assertThat(schedule.isDue(START)).isTrue();
    }

    @Test
    void isDueAfterManyBytes() {
        int half = (int) SnapshotSchedule.BYTES_MAX / 2;
        schedule.count(entry(1, 1), half);
        assertThat(schedule.isDue(START)).isFalse();
        schedule.count(entry(1, 1), half);
        assertThat(schedule.isDue(START)).isTrue();
    }

    @Test
    void isDueAfterSomeTimeOnlyWhereSomethingHappened() {
        long later = START + SnapshotSchedule.AGE_MAX.toNanos();
        assertThat(schedule.isDue(later)).isFalse();
        count(1, 1);
        assertThat(schedule.isDue(later - 1)).isFalse();
        assertThat(schedule.isDue(later)).isTrue();
    }

    @Test
    void whatIsCommittedWhileASnapshotIsWrittenCountsForTheNext() {
        count(100, 1);
        schedule.begin(START);
        count(60, 1);
        schedule.end(START);
        assertThat(schedule.isDue(START)).isFalse();
        count(40, 1);
        assertThat(schedule.isDue(START)).isTrue();
    }

    @Test
    void writingTakesAtMostAQuarterOfTheTime() {
        long second = Duration.ofSeconds(1).toNanos();
        schedule.begin(START);
        schedule.end(START + second);
        count(100, 1);
        assertThat(schedule.isDue(START + 4 * second - 1)).isFalse();
        assertThat(schedule.isDue(START + 4 * second)).isTrue();
    }

    @Test
    void isDueAfterFewSmallCommandsThatChangeMuch() {
        schedule.count(entry(1, 10_000), 50);
        assertThat(schedule.isDue(START)).isFalse();
        schedule.count(entry(20, 200_000), 1_000);
        assertThat(schedule.isDue(START)).isTrue();
    }

    @Test
    void replayedCommandsWaitForTheEndOfTheStart() {
        SnapshotSchedule fresh = new SnapshotSchedule(100, START);
        fresh.count(entry(20, 200_000), 1_000);
        long end = START + SnapshotSchedule.START_GRACE.toNanos();
        assertThat(fresh.isDue(end - 1)).isFalse();
        assertThat(fresh.isDue(end)).isTrue();
    }

    @Test
    void aShortReplayIsWorthASnapshotAfterAnIntervalThatGrowsWithItsCost() {
        long later = START + SnapshotSchedule.QUIET_INTERVAL.toNanos();
        count(1, 1);
        assertThat(schedule.isDue(later)).isFalse();
        count(5, 1_000);
        assertThat(schedule.isDue(later - 1)).isFalse();
        assertThat(schedule.isDue(later)).isTrue();

        long took = Duration.ofSeconds(2).toNanos();
        schedule.begin(later);
        schedule.end(later + took);
        count(5, 1_000);
        assertThat(schedule.isDue(later + 20 * took - 1)).isFalse();
        assertThat(schedule.isDue(later + 20 * took)).isTrue();
    }
}

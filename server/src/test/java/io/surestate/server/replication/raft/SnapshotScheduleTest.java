package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LogEntry;
import io.surestate.log.v1.RequestKey;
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

    private void count(int entries, int commands) {
        LogEntry.Builder entry = LogEntry.newBuilder();
        for (int i = 0; i < commands; i++) {
            entry.addCommands(Envelope.getDefaultInstance());
        }
        for (int i = 0; i < entries; i++) {
            schedule.count(entry.build());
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
        count(4, (int) SnapshotSchedule.COMMANDS_MAX / 5);
        assertThat(schedule.isDue(START)).isFalse();
        count(1, (int) SnapshotSchedule.COMMANDS_MAX / 5);
        assertThat(schedule.isDue(START)).isTrue();
    }

    @Test
    void isDueAfterManyBytes() {
        Envelope large = Envelope.newBuilder()
                .setRequest(RequestKey.newBuilder().setTenant("t".repeat((int) SnapshotSchedule.BYTES_MAX / 2)))
                .build();
        schedule.count(LogEntry.newBuilder().addCommands(large).build());
        assertThat(schedule.isDue(START)).isFalse();
        schedule.count(LogEntry.newBuilder().addCommands(large).build());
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
    void isDueAfterFewerCommandsOnceASecondHasPassed() {
        count(1, (int) SnapshotSchedule.COMMANDS_AFTER_A_SECOND);
        assertThat(schedule.isDue(START + 999_000_000)).isFalse();
        assertThat(schedule.isDue(START + 1_000_000_000)).isTrue();
    }

    @Test
    void replayedCommandsWaitForTheEndOfTheStart() {
        SnapshotSchedule fresh = new SnapshotSchedule(100, START);
        fresh.count(LogEntry.newBuilder()
                .addAllCommands(Collections.nCopies((int) SnapshotSchedule.COMMANDS_MAX, Envelope.getDefaultInstance()))
                .build());
        long end = START + SnapshotSchedule.START_GRACE.toNanos();
        assertThat(fresh.isDue(end - 1)).isFalse();
        assertThat(fresh.isDue(end)).isTrue();
    }
}

package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ApplyStallDetectorTest {
    private static final long SECOND = 1_000_000_000;

    private final ApplyStallDetector applyStall = new ApplyStallDetector(Duration.ofSeconds(10));
    private long now = 5 * SECOND;
    private boolean computing;

    private boolean standsAfter(int seconds, long committed, long applied) {
        for (int second = 0; second < seconds; second++) {
            now += SECOND;
            applyStall.check(committed, applied, computing ? now : 0, now);
        }
        return applyStall.reason().isPresent();
    }

    @Test
    void onlyAStateThatMovesNowhereWhileEntriesWaitStands() {
        assertThat(standsAfter(100, 5, 5)).as("idle").isFalse();
        assertThat(standsAfter(9, 50, 6)).isFalse();
        assertThat(standsAfter(9, 90, 7)).as("slow, but moves").isFalse();
        assertThat(standsAfter(3, 90, 7)).isTrue();
        assertThat(applyStall.reason().orElse("")).contains("revision 7", "10s", "log is at 90");
        assertThat(standsAfter(1, 90, 8)).as("moves again").isFalse();
    }

    @Test
    void timeInWhichNobodyCouldLookCountsLittle() {
        assertThat(standsAfter(2, 9, 7)).isFalse();
        now += 3_600 * SECOND;
        assertThat(standsAfter(2, 9, 7)).isFalse();
    }

    @Test
    void aLargeEntryIsNoStallButAnEndlessLoopIs() {
        computing = true;
        assertThat(standsAfter(200, 9, 7)).isFalse();
        assertThat(standsAfter(200, 9, 7)).isTrue();
    }
}

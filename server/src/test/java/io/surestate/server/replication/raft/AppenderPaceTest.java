package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppenderPaceTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            idle follower,            false, false,  100, 0, 400, 400, false, false
            dead follower,            false, false, 5000, 4, 120, 120, false, false
            lone entry sent,          true,  false,    1, 0, 499, 499, false, true
            short burst committed,    false, true,     0, 3, 499,   0, true,  false
            just committed,           false, true,     3, 4, 497,   7, false, false
            no further entry came,    false, true,    10, 4, 490,   0, true,  false
            steady load,              true,  false,    1, 4, 499,  10, false, true
            slow follower,            true,  true,    50, 4, 450, 450, false, true
            slow and heartbeat due,   true,  true,   500, 4,   0,   0, false, false
            """)
    void waitsAndSends(
            String situation,
            boolean unacknowledged,
            boolean behind,
            long sinceReply,
            int closeAppends,
            long heartbeatIn,
            long waits,
            boolean announces,
            boolean skipsHeartbeat) {
        AppenderPace pace = new AppenderPace(unacknowledged, behind, sinceReply, closeAppends, heartbeatIn);
        assertThat(pace.idleMillis()).as(situation).isEqualTo(waits);
        assertThat(pace.isAnnouncementDue()).isEqualTo(announces);
        assertThat(pace.isHeartbeatNeedless()).isEqualTo(skipsHeartbeat);
        assertThat(pace.isLingering())
                .as("ignores signals only in a short wait")
                .isEqualTo(waits > 0 && waits <= 10);
    }

    @ParameterizedTest
    @CsvSource({"0, 2, 1, 0", "3, 9, 4, 3", "4, 9, 4, 0", "4, 10, 0, 0"})
    void loadBeginsWithCloseAppendsAndEndsWithAPause(
            int before, long sinceReply, int afterAppend, int afterAnnouncement) {
        AppenderPace pace = new AppenderPace(false, true, sinceReply, before, 400);

        assertThat(pace.countAppend()).isEqualTo(afterAppend);
        assertThat(pace.countAnnouncement()).isEqualTo(afterAnnouncement);
    }
}

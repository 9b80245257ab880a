package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppenderPaceTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            idle follower,            false, false,  100, 99, 400, 400, false, false
            dead follower,            false, false, 5000,  0, 120, 120, false, false
            lone entry sent,          true,  false,    1, 99, 499, 499, false, true
            lone entry committed,     false, true,     0, 99, 499,   0, true,  false
            committed under load,     false, true,     1,  1, 499,   2, false, false
            no further entry came,    false, true,     3,  1, 497,   0, true,  false
            steady load,              true,  false,    1,  0, 499,   3, false, true
            slow follower,            true,  true,    50,  0, 450, 450, false, true
            slow and heartbeat due,   true,  true,   500,  0,   0,   0, false, false
            """)
    void waitsAndSends(
            String situation,
            boolean unacknowledged,
            boolean behind,
            long sinceReply,
            long lastGap,
            long heartbeatIn,
            long waits,
            boolean announces,
            boolean skipsHeartbeat) {
        AppenderPace pace = new AppenderPace(unacknowledged, behind, sinceReply, lastGap, heartbeatIn);
        assertThat(pace.idleMillis()).as(situation).isEqualTo(waits);
        assertThat(pace.isAnnouncementDue()).isEqualTo(announces);
        assertThat(pace.isHeartbeatNeedless()).isEqualTo(skipsHeartbeat);
        assertThat(pace.isLingering())
                .as("ignores signals only in a short wait")
                .isEqualTo(waits > 0 && waits <= 3);
    }
}

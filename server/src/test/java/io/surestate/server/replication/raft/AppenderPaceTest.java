package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppenderPaceTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            idle follower,            false, false,  100, 400, 400, false, false
            dead follower,            false, false, 5000, 120, 120, false, false
            just committed,           false, true,     3, 497,   7, false, false
            no further entry came,    false, true,    10, 490,   0, true,  false
            steady load,              true,  false,    1, 499,  10, false, true
            slow follower,            true,  true,    50, 450, 450, false, true
            slow and heartbeat due,   true,  true,   500,   0,   0, false, false
            """)
    void waitsAndSends(
            String situation,
            boolean unacknowledged,
            boolean behind,
            long sinceReply,
            long heartbeatIn,
            long waits,
            boolean announces,
            boolean skipsHeartbeat) {
        AppenderPace pace = new AppenderPace(unacknowledged, behind, sinceReply, heartbeatIn);
        assertThat(pace.idleMillis()).as(situation).isEqualTo(waits);
        assertThat(pace.isAnnouncementDue()).isEqualTo(announces);
        assertThat(pace.isHeartbeatNeedless()).isEqualTo(skipsHeartbeat);
        assertThat(pace.isLingering())
                .as("ignores signals only in a short wait")
                .isEqualTo(waits > 0 && waits <= 10);
    }
}

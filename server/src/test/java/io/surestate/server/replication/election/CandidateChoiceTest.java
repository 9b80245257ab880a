package io.surestate.server.replication.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.server.replication.log.Elections.LastEntry;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CandidateChoiceTest {
    private static final LastEntry SAME = new LastEntry(2, 10);

    @Test
    void aMinorityStartsNoElection() {
        assertThat(CandidateChoice.among(Map.of("s1", SAME), 3)).isEmpty();
        assertThat(CandidateChoice.among(Map.of("s1", SAME, "s2", SAME), 4)).isEmpty();
        assertThat(CandidateChoice.among(Map.of("s1", SAME, "s2", SAME), 5)).isEmpty();
    }

    @Test
    void theNewestLogWinsByTermBeforeIndex() {
        assertThat(CandidateChoice.among(Map.of("s1", SAME, "s2", new LastEntry(2, 11)), 3))
                .contains("s2");
        assertThat(CandidateChoice.among(Map.of("s1", new LastEntry(1, 99), "s2", SAME), 3))
                .contains("s2");
    }

    @Test
    void theLowestIdWinsAmongEqualLogs() {
        assertThat(CandidateChoice.among(Map.of("s4", SAME, "s2", SAME, "s3", SAME), 5))
                .contains("s2");
    }
}

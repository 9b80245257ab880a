package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RatisMembersTest {
    private static final Map<String, Long> CONFIRMED = Map.of("s2", 7L, "s3", 9L, "s4", 9L, "s5", 12L);

    @Test
    void theServerThatAnswersAndLacksLeastLeadsNext() {
        assertThat(RatisMembers.mostRecent(CONFIRMED, Set.of("s1", "s2", "s3", "s4")))
                .contains("s3");
        assertThat(RatisMembers.mostRecent(CONFIRMED, Set.of("s2"))).contains("s2");
        assertThat(RatisMembers.mostRecent(CONFIRMED, Set.of("s1"))).isEmpty();
    }
}

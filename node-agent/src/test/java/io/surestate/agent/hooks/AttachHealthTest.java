package io.surestate.agent.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AttachHealthTest {
    private final Map<String, String> conditions = new HashMap<>();
    private final AttachHealth health = new AttachHealth(conditions::put);
    private long now;

    private int minutesClosedAfterFailures() {
        health.attachFailed("no link", now);
        health.attachFailed("no link", now);
        int minutes = 0;
        for (; !conditions.get("attach").isEmpty(); minutes++) {
            now += 60_000;
            health.poll("", now);
        }
        return minutes;
    }

    @Test
    void theConditionLastsLongerAfterEachFailureUntilAnAttachPasses() {
        assertThat(IntStream.range(0, 6).map(any -> minutesClosedAfterFailures()))
                .containsExactly(1, 2, 4, 8, 16, 16);
        health.attachPassed(now);
        assertThat(minutesClosedAfterFailures()).isOne();
    }
}

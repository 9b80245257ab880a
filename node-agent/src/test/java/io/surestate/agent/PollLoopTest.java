package io.surestate.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Executors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PollLoopTest {
    @ParameterizedTest
    @CsvSource({"false, 0, 100", "true, 0, 10", "true, 4, 40", "true, 50, 100"})
    void pollsComeSoonerOnlyWhileTheyAreCheap(boolean hurried, long pollMillis, long delayMillis) {
        PollLoop loop = new PollLoop(Executors.newSingleThreadScheduledExecutor(), () -> {}, 100, () -> hurried);

        assertThat(loop.delayMillis(pollMillis)).isEqualTo(delayMillis);
    }
}

package io.surestate.sim.external;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.SchedulerMessage;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SchedulerProcessTest {
    @Test
    void aProgramThatExitsWithoutConnectingEndsTheRun() {
        assertThatThrownBy(() -> SchedulerProcess.start("exit 3"))
                .isInstanceOf(SchedulerFailure.class)
                .hasMessageContaining("exited with code 3 without connecting");
    }

    @Test
    void aProgramThatHangsEndsTheRun() {
        String hangs =
                "perl -MIO::Socket::UNIX -e '$s = IO::Socket::UNIX->new($ENV{SURESTATE_SIMULATOR}); kill STOP => $$'";
        try (SchedulerProcess process = SchedulerProcess.start(hangs)) {
            assertThatThrownBy(() -> process.read(Duration.ofMillis(50), SchedulerMessage.MessageCase.NAME))
                    .isInstanceOf(SchedulerFailure.class)
                    .hasMessageContaining("did not answer within 50 ms");
        }
    }
}

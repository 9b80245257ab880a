package io.surestate.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CommandLingerTest {
    private static final long MILLI = 1_000_000;
    private final CommandLinger linger = new CommandLinger();

    private void queue(int commands, long millis) {
        IntStream.range(0, commands).forEach(one -> linger.queued(true, millis * MILLI));
    }

    private void send(int commands) {
        queue(commands, 0);
        linger.sent(1, 0);
    }

    private void answer(int commands, long millis) {
        IntStream.rangeClosed(1, commands).forEach(sequence -> linger.answered(sequence, true, millis * MILLI));
    }

    @Test
    void aLoneCallerNeverWaits() {
        send(1);
        answer(1, 1);
        queue(1, 1);
        assertThat(linger.waitNanos(MILLI)).isZero();
    }

    @Test
    void aStragglerJoinsTheOthersWhenTheyComeBack() {
        send(15);
        queue(1, 1);
        assertThat(linger.waitNanos(MILLI)).isEqualTo(9 * MILLI);
        answer(15, 3);
        queue(14, 3);
        assertThat(linger.waitNanos(3 * MILLI)).isEqualTo(2 * MILLI);
        queue(1, 3);
        assertThat(linger.waitNanos(3 * MILLI)).isZero();
    }

    @Test
    void slowCommandsDelayOnlyTheNextMessage() {
        send(15);
        queue(1, 1);
        assertThat(linger.waitNanos(10 * MILLI)).isZero();
        linger.sent(16, 10 * MILLI);
        queue(1, 10);
        assertThat(linger.waitNanos(10 * MILLI)).isZero();
    }

    @Test
    void aLargeMessageWaitsForNobody() {
        send(200);
        answer(100, 1);
        queue(32, 1);
        assertThat(linger.waitNanos(MILLI)).isZero();
    }
}

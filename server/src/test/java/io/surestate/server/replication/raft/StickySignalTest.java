package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StickySignalTest {
    @Test
    void signalsBeforeAWaitEndThatWaitAndNoOther() throws InterruptedException {
        StickySignal signal = new StickySignal();
        signal.signal();
        signal.signal();
        assertThat(signal.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(signal.await(0, TimeUnit.MINUTES)).isFalse();
    }
}

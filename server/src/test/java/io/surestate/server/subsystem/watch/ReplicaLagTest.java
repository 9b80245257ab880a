package io.surestate.server.subsystem.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicaLagTest {
    private long nanos;
    private long inFeed = 7;
    private CompletableFuture<Long> read = CompletableFuture.completedFuture(7L);
    private final ReplicaLag lag = new ReplicaLag(() -> read, () -> inFeed, () -> nanos);

    private boolean endsWithin(int seconds) {
        return IntStream.range(0, seconds).anyMatch(second -> {
            nanos += 1_000_000_000;
            boolean ends = lag.poll();
            lag.confirm();
            return ends;
        });
    }

    @Test
    void anIdleClusterKeepsItsWatches() {
        assertThat(lag.isWithinLimit()).isFalse();
        assertThat(endsWithin(100)).isFalse();
        assertThat(lag.isWithinLimit()).isTrue();
    }

    @Test
    void aServerWithoutAQuorumFallsSilentAndThenEndsItsWatches() {
        lag.confirm();
        read = CompletableFuture.failedFuture(new IllegalStateException("no quorum"));
        assertThat(endsWithin(4)).isFalse();
        assertThat(lag.isWithinLimit()).isTrue();
        assertThat(endsWithin(1)).isFalse();
        assertThat(lag.isWithinLimit()).isFalse();
        assertThat(endsWithin(1)).isTrue();
    }

    @Test
    void aServerThatAppliesTooLateIsBehindAlthoughItsReadsComplete() {
        CompletableFuture<Long> late = new CompletableFuture<>();
        read = late;
        lag.confirm();
        read = new CompletableFuture<>();
        assertThat(endsWithin(5)).isFalse();
        late.complete(7L);
        assertThat(lag.isWithinLimit()).isFalse();
        assertThat(endsWithin(1)).isTrue();
    }

    @Test
    void aServerThatWasPausedIsSilentUntilItHasCaughtUp() {
        lag.confirm();
        nanos += 60_000_000_000L;
        assertThat(lag.isWithinLimit()).isFalse();
        read = CompletableFuture.completedFuture(9L);
        assertThat(endsWithin(1)).isFalse();
        assertThat(lag.isWithinLimit()).isFalse();
        inFeed = 9;
        assertThat(lag.isWithinLimit()).isTrue();
    }
}

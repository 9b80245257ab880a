package io.surestate.server.subsystem.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicaLagTest {
    private long applied = 7;
    private CompletableFuture<Long> leader = CompletableFuture.completedFuture(7L);
    private final ReplicaLag lag = new ReplicaLag(
            () -> applied,
            () -> Stream.of(CompletableFuture.failedFuture(new IllegalStateException("not leader")), leader));

    private boolean stallsWithin(int polls) {
        return IntStream.range(0, polls).anyMatch(poll -> lag.poll());
    }

    @Test
    void anIdleClusterAndALostQuorumAreNoStall() {
        assertThat(stallsWithin(100)).isFalse();
        leader = new CompletableFuture<>();
        assertThat(stallsWithin(100)).isFalse();
    }

    @Test
    void aServerThatIsBehindIsStalledOnlyWhileItAppliesNothing() {
        leader = CompletableFuture.completedFuture(1_000L);
        assertThat(stallsWithin(ReplicaLag.STALLED_POLLS)).isFalse();
        assertThat(stallsWithin(2)).isTrue();
        applied++;
        assertThat(stallsWithin(ReplicaLag.STALLED_POLLS)).isFalse();
    }
}

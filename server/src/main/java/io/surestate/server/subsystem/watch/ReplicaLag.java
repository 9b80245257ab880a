package io.surestate.server.subsystem.watch;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Detects that this server applies nothing although the cluster has committed more, as with a hung disk or a blocked Raft
 * port. Its watches would look idle. Without a quorum nothing is committed, so nothing is detected. One thread polls.
 */
public final class ReplicaLag {
    static final int STALLED_POLLS = 5;

    private final LongSupplier applied;
    private final Supplier<Stream<CompletableFuture<Long>>> readIndexes;
    private final AtomicLong committed = new AtomicLong();
    private long appliedBefore = -1;
    private int pollsBehind;

    /** @param readIndexes asks every other server, since a stalled one may not know which of them leads */
    public ReplicaLag(LongSupplier applied, Supplier<Stream<CompletableFuture<Long>>> readIndexes) {
        this.applied = applied;
        this.readIndexes = readIndexes;
    }

    /** To be called once a second. Returns whether this server is stalled. */
    boolean poll() {
        long now = applied.getAsLong();
        boolean idle = now == appliedBefore;
        appliedBefore = now;
        pollsBehind = idle && committed.get() > now ? pollsBehind + 1 : 0;
        if (idle && pollsBehind == 0) {
            readIndexes
                    .get()
                    .forEach(answer -> answer.thenAccept(index -> committed.accumulateAndGet(index, Math::max)));
        }
        return pollsBehind >= STALLED_POLLS;
    }
}

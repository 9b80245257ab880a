package io.surestate.server.replication.log;

import io.surestate.log.v1.LogEntry;
import io.surestate.statemachine.AppliedEntry;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * An ordered log that a majority of servers agrees on. Thread-safe. Committed entries reach the {@link LogConsumer} of every server in
 * the same order, each at least once in the life of its state and never out of order.
 */
public interface ReplicatedLog extends AutoCloseable {
    /**
     * Appends an entry. Completes after this server applied it; fails with {@link ProposalFailedException}, which says whether the entry
     * may still take effect.
     */
    CompletableFuture<AppliedEntry> propose(LogEntry entry);

    /**
     * Confirms with a majority who leads, then completes with an index: a view at least that new sees everything that was acknowledged
     * before this call began. Works on any server; fails with {@link ProposalFailedException} without a quorum.
     */
    CompletableFuture<Long> readIndex();

    /** Returns a read index for that follower's read alone, if this server leads and the two are a majority of one term. */
    default Optional<Long> readIndexFor(FollowerTerm asking) {
        return Optional.empty();
    }

    Leadership leadership();

    /** This server's term at this very moment; {@link #leadership()} may be a moment older. */
    long currentTerm();

    /** The voters known to this server, by id; includes itself unless it is still joining. */
    List<Voter> voters();

    /** Ids of those voters that were heard of lately, itself included; only meaningful where this server leads. */
    Set<String> reachable();

    /** Why apply is stalled; empty if it is not. */
    default Optional<String> applyStall() {
        return Optional.empty();
    }

    @Override
    void close();
}

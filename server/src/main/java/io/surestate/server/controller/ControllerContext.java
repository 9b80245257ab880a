package io.surestate.server.controller;

import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.server.replication.log.ReadIndexRounds;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Dependencies shared by all controllers.
 *
 * @param views the newest applied state
 * @param clock cluster time
 * @param proposals the only way into the log
 * @param readIndex gives the index that a linearizable read must wait for
 * @param currentTerm is the term of this server at this very moment
 * @param loop runs one thing at a time, in order
 * @param monotonicNanos measures silence and waiting on this server
 * @param onFault called when this server has a fatal error
 */
public record ControllerContext(
        Views views,
        ClusterClock clock,
        Proposals proposals,
        ReadIndexRounds readIndex,
        LongSupplier currentTerm,
        Executor loop,
        LongSupplier monotonicNanos,
        Consumer<Throwable> onFault) {
    /** Completes once a quorum has confirmed, after this call, that this server still leads in the term, and fails otherwise. */
    public CompletableFuture<Void> confirmLeadership(long term) {
        return ReadIndexRounds.confirmLeadership(readIndex.next(), term, currentTerm);
    }
}

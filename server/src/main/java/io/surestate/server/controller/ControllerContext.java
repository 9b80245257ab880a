package io.surestate.server.controller;

import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.server.replication.log.ReadIndexRounds;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Dependencies shared by all controllers.
 *
 * @param views the newest applied state
 * @param clock cluster time
 * @param proposals the only way into the log
 * @param readIndex confirms that this server still leads
 * @param loop runs one thing at a time, in order
 * @param monotonicNanos measures silence and waiting on this server
 */
public record ControllerContext(
        Views views,
        ClusterClock clock,
        Proposals proposals,
        ReadIndexRounds readIndex,
        Executor loop,
        LongSupplier monotonicNanos) {}

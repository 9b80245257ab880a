package io.surestate.server.subsystem.pool;

import io.surestate.server.provider.PoolProvider;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * A provider and where its calls run.
 *
 * @param executor runs one call at a time, off the leader loop
 * @param timeLimit of one call
 */
public record ProviderRunner(PoolProvider provider, Executor executor, Duration timeLimit) {}

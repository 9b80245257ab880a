package io.surestate.sim.pool;

import java.time.Duration;

/** A pool that starts with all nodes off, and how long they take to boot. */
public record PoolSetting(Duration boot, Duration idleTime, int warmReserve) {}

package io.surestate.client;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Paces the starts of one client's Execs. A step makes thousands at once, and all again when the leader changes, while the servers
 * must still answer others. Thread-safe.
 */
final class ExecPacing {
    /** An attempt gives up its turn after this time, so that silent nodes do not hold back the others. */
    static final long TURN_MILLIS_MAX = 5_000;

    private static final int TURNS = 64;
    private static final long SPREAD_MILLIS_PER_EXEC = 4;
    private static final int SPREAD_GROWTH_MAX = 5;
    private static final long SERVING_NANOS = TimeUnit.SECONDS.toNanos(2);

    private record Start(Endpoint server, long nanos) {}

    private final Semaphore turns = new Semaphore(TURNS, true);
    private final AtomicInteger starting = new AtomicInteger();
    private final ClientClock clock;
    private final RandomGenerator random;
    private volatile Optional<Start> last = Optional.empty();

    ExecPacing(ClientClock clock, RandomGenerator random) {
        this.clock = clock;
        this.random = random;
    }

    /** Counts an Exec for as long as it makes attempts. */
    ExecCall counting(Supplier<ExecCall> attempts) {
        starting.incrementAndGet();
        try {
            return attempts.get();
        } finally {
            starting.decrementAndGet();
        }
    }

    /** Makes an attempt once fewer than {@link #TURNS} others are under way. */
    <T> T inTurn(Supplier<T> attempt) {
        turns.acquireUninterruptibly();
        try {
            return attempt.get();
        } finally {
            turns.release();
        }
    }

    void started(Endpoint server) {
        last = Optional.of(new Start(server, clock.nanos()));
    }

    /** Returns whether this server has just started an Exec, so that its refusal of another is no reason to fail over. */
    boolean isServing(Endpoint server) {
        return last.filter(start -> start.server().equals(server) && clock.nanos() - start.nanos() < SERVING_NANOS)
                .isPresent();
    }

    /** Returns what to add to a backoff, so that the rate of retries does not grow with the number of Execs. */
    long spreadMillis(int attempts) {
        return random.nextLong(
                1 + Math.min(attempts, SPREAD_GROWTH_MAX) * SPREAD_MILLIS_PER_EXEC * (starting.get() - 1));
    }
}

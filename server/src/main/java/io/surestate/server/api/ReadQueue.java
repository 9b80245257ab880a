package io.surestate.server.api;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Decides which read runs next. Each caller is charged the time that its reads take. One that has used little is served at once. The
 * others take turns, and while they compete with each other or with writes, they get only a part of the time. Not thread-safe.
 */
final class ReadQueue<T> {
    /** A caller that has used less than this lately does not wait for its turn. */
    static final long LIGHT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    /** What a caller has used counts half after this time. */
    static final long HALF_LIFE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A pause ends for a read that has waited this long, so that it does not time out. */
    static final long PAUSED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final int FORGOTTEN_AFTER_HALF_LIVES = 6;

    private final Limits limits;

    /** The caller whose turn it is comes first. */
    private final Map<String, Account<T>> accounts = new LinkedHashMap<>();

    private int running;
    private int heavyRunning;
    private long pausedNanos;
    private long pauseLengthNanos;

    /**
     * Holds how much runs at once.
     *
     * @param heavyThreads is how many of the threads may serve callers that have used much
     * @param pauseFactor is the pause after such a read, as a multiple of its time
     */
    record Limits(int threads, int heavyThreads, double pauseFactor) {}

    /** This read may run now, and needs one {@link #finish}. */
    record Started<T>(String caller, T read, boolean heavy) {}

    private record Waiting<T>(T read, long sinceNanos) {}

    private static final class Account<T> {
        private final Queue<Waiting<T>> waiting = new ArrayDeque<>();
        private int running;
        private double usedNanos;
        private long chargedNanos;

        double used(long now) {
            return usedNanos == 0 ? 0 : usedNanos * Math.pow(0.5, (double) (now - chargedNanos) / HALF_LIFE_NANOS);
        }
    }

    ReadQueue(Limits limits) {
        this.limits = limits;
    }

    void add(String caller, T read, long now) {
        accounts.computeIfAbsent(caller, first -> new Account<>()).waiting.add(new Waiting<>(read, now));
    }

    /** Returns the next read that may run. */
    Optional<Started<T>> start(long now) {
        if (running >= limits.threads()) {
            return Optional.empty();
        }
        String heavy = null;
        for (Map.Entry<String, Account<T>> entry : accounts.entrySet()) {
            Account<T> account = entry.getValue();
            if (account.waiting.isEmpty()) {
                continue;
            }
            if (account.running == 0 && account.used(now) < LIGHT_NANOS_MAX) {
                return Optional.of(start(entry.getKey(), account, false));
            }
            if (heavy == null && mayRunHeavy(account, now)) {
                heavy = entry.getKey();
            }
        }
        return Optional.ofNullable(heavy).map(caller -> start(caller, account(caller), true));
    }

    private boolean mayRunHeavy(Account<T> account, long now) {
        return heavyRunning < limits.heavyThreads()
                && (pauseLeft(now) == 0 || now - account.waiting.element().sinceNanos() >= PAUSED_NANOS_MAX);
    }

    private Started<T> start(String caller, Account<T> account, boolean heavy) {
        accounts.remove(caller);
        accounts.put(caller, account);
        account.running++;
        running++;
        heavyRunning += heavy ? 1 : 0;
        return new Started<>(caller, account.waiting.remove().read(), heavy);
    }

    /** Charges a read that has ended. */
    void finish(Started<T> read, long costNanos, boolean writesWait, long now) {
        Account<T> account = account(read.caller());
        account.usedNanos = account.used(now) + costNanos;
        account.chargedNanos = now;
        account.running--;
        running--;
        heavyRunning -= read.heavy() ? 1 : 0;
        if (read.heavy() && (writesWait || hasWaiting())) {
            pausedNanos = now;
            pauseLengthNanos = Math.min(PAUSED_NANOS_MAX, (long) (costNanos * limits.pauseFactor()));
        }
        accounts.values()
                .removeIf(idle -> idle.running == 0
                        && idle.waiting.isEmpty()
                        && now - idle.chargedNanos > FORGOTTEN_AFTER_HALF_LIVES * HALF_LIFE_NANOS);
    }

    boolean hasWaiting() {
        return accounts.values().stream().anyMatch(account -> !account.waiting.isEmpty());
    }

    /** Returns for how many more nanoseconds the heavy reads pause. */
    long pauseLeft(long now) {
        return pauseLengthNanos == 0 ? 0 : Math.max(0, pauseLengthNanos - (now - pausedNanos));
    }

    private Account<T> account(String caller) {
        return Optional.ofNullable(accounts.get(caller)).orElseThrow();
    }
}

package io.surestate.cli.resident;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets only a few commands list at once, a page at a time, so that any number of them leave processors to the commands that change
 * something. First pages and further pages take turns, so a short list never waits for all the long ones. Thread-safe.
 */
final class ListingTurns {
    /** A turn lapses after this time, since its command then waits for a server or for its reader. */
    static final Duration TURN_MAX = Duration.ofMillis(200);

    private final int turnsMax;
    private final LongSupplier nanos;
    private final Queue<Listing> firstPages = new ArrayDeque<>();
    private final Queue<Listing> furtherPages = new ArrayDeque<>();

    /** This has the commands whose turn it is, and since when. */
    private final Map<Listing, Long> holders = new HashMap<>();

    private boolean furtherPageIsNext;

    /** Represents one command. Only its own thread asks for turns. */
    final class Listing implements AutoCloseable {
        private final Semaphore granted = new Semaphore(0);
        private boolean begun;

        /** Ends this command's turn, and waits for its next. */
        void await() throws InterruptedException {
            request();
            while (!granted.tryAcquire(TURN_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                grant();
            }
        }

        /** Ends this command's turn, and queues it for its next. */
        void request() {
            synchronized (ListingTurns.this) {
                holders.remove(this);
                (begun ? furtherPages : firstPages).add(this);
                begun = true;
                grant();
            }
        }

        boolean hasTurn() {
            synchronized (ListingTurns.this) {
                grant();
                return holders.containsKey(this);
            }
        }

        @Override
        public void close() {
            synchronized (ListingTurns.this) {
                if (begun && holders.remove(this) == null) {
                    firstPages.remove(this);
                    furtherPages.remove(this);
                }
                grant();
            }
        }
    }

    ListingTurns(int turnsMax, LongSupplier nanos) {
        this.turnsMax = turnsMax;
        this.nanos = nanos;
    }

    Listing open() {
        return new Listing();
    }

    private synchronized void grant() {
        long now = nanos.getAsLong();
        holders.values().removeIf(since -> now - since >= TURN_MAX.toNanos());
        while (holders.size() < turnsMax && !(firstPages.isEmpty() && furtherPages.isEmpty())) {
            boolean further = firstPages.isEmpty() || (furtherPageIsNext && !furtherPages.isEmpty());
            furtherPageIsNext = !further;
            Listing next = (further ? furtherPages : firstPages).remove();
            holders.put(next, now);
            next.granted.release();
        }
    }
}

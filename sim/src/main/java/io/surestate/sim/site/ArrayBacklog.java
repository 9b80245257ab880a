package io.surestate.sim.site;

import io.surestate.api.limits.JobLimits;
import io.surestate.sim.driver.ReplayDriver;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Turns the elements of one array into jobs within {@code maxRunning}. They then compete as single jobs, as they do in a cluster, whose
 * ledger creates each in time for its turn. Not thread-safe.
 */
final class ArrayBacklog {
    private final ReplayDriver driver;
    private final LongSupplier clock;
    private final BooleanSupplier hasRoom;
    private final int maxRunning;
    private final Deque<Element> throttled = new ArrayDeque<>();
    private final Deque<Element> eligible = new ArrayDeque<>();
    private int pending;
    private int running;
    private boolean due;
    /** Tells whether elements have had to wait for a place. */
    private boolean full;

    private record Element(long sinceMillis, LongConsumer submit) {}

    ArrayBacklog(ReplayDriver driver, LongSupplier clock, BooleanSupplier hasRoom, int maxRunning) {
        this.hasRoom = hasRoom;
        this.driver = driver;
        this.clock = clock;
        this.maxRunning = maxRunning == 0 ? Integer.MAX_VALUE : maxRunning;
    }

    /** Queues an element. The action gets the time since which it has been eligible. */
    void add(long sinceMillis, LongConsumer submit) {
        throttled.add(new Element(sinceMillis, submit));
        count(0, 0);
    }

    /** Changes the numbers of the elements that are pending and running jobs. */
    void count(int morePending, int moreRunning) {
        pending += morePending;
        running += moreRunning;
        if (!due) {
            due = true;
            driver.at(clock.getAsLong(), this::feed);
        }
    }

    private void feed() {
        while (true) {
            if (!throttled.isEmpty() && pending + running + eligible.size() < maxRunning) {
                Element next = throttled.remove();
                eligible.add(full ? new Element(clock.getAsLong(), next.submit()) : next);
            } else if (!eligible.isEmpty() && mayCreate()) {
                Element next = eligible.remove();
                next.submit().accept(next.sinceMillis());
            } else {
                full = !throttled.isEmpty();
                due = false;
                return;
            }
        }
    }

    /** Long arrays leave room for other jobs among those that can be live at once. */
    private boolean mayCreate() {
        return pending + running < JobLimits.ARRAY_ACTIVE_MAX && (pending == 0 || hasRoom.getAsBoolean());
    }
}

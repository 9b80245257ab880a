package io.surestate.server.replication.commit;

import io.surestate.statemachine.StateView;
import java.util.function.LongSupplier;

/**
 * Cluster time on one server, in milliseconds. A follower anchors it at each entry that it applies; a leader goes on from its anchor by
 * the monotonic clock alone, so that no wall clock can move a deadline. After an outage of the whole cluster it goes on where it stopped.
 * Thread-safe.
 */
public final class ClusterClock {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final LongSupplier monotonicNanos;
    private final LongSupplier wallMillis;
    private long anchorMillis;
    private long anchorNanos;
    private boolean leading;

    public ClusterClock(LongSupplier monotonicNanos, LongSupplier wallMillis) {
        this.monotonicNanos = monotonicNanos;
        this.wallMillis = wallMillis;
        this.anchorNanos = monotonicNanos.getAsLong();
    }

    public synchronized long millis() {
        return anchorMillis + (monotonicNanos.getAsLong() - anchorNanos) / NANOS_PER_MILLI;
    }

    /** The time to report to clients, which derive the expiry of requests from it; 0 until the cluster has a time. */
    public synchronized long reportedMillis() {
        return anchorMillis == 0 ? 0 : millis();
    }

    /** The local wall clock. */
    public long wallMillis() {
        return wallMillis.getAsLong();
    }

    /** First time of a new cluster, from the wall clock, which decides nothing else. */
    public synchronized void seed() {
        anchorAt(wallMillis());
    }

    /** A leader's own entries do not anchor its clock: the time that they take to commit would make it late. */
    public synchronized void lead(boolean nowLeading) {
        leading = nowLeading;
    }

    /** Takes the time of a state that was applied or installed here. */
    public synchronized void follow(StateView view) {
        long time = view.state().meta().getTimeMillis();
        if (!leading || time > millis()) {
            anchorAt(time);
        }
    }

    private void anchorAt(long millis) {
        anchorMillis = millis;
        anchorNanos = monotonicNanos.getAsLong();
    }
}

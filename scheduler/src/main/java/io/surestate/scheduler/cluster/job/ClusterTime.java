package io.surestate.scheduler.cluster.job;

import io.surestate.api.v1.Job;
import io.surestate.statemachine.state.ClusterState;

/**
 * A moment on the cluster's clock, which never steps, and by which time limits and backoffs run. The other clock is the wall clock, by
 * which jobs are submitted and reservations begin. In the scheduler, a time that is a plain {@code long} is a timestamp of that one. Only
 * this class converts between them.
 */
public record ClusterTime(long millis) implements Comparable<ClusterTime> {
    public static final ClusterTime ZERO = new ClusterTime(0);
    public static final ClusterTime NEVER = new ClusterTime(Long.MAX_VALUE);

    /** Returns the cluster time of a timestamp, in which {@link Long#MAX_VALUE} stands for {@link #NEVER}. */
    public static ClusterTime at(long timestamp, ClusterState state) {
        return timestamp == Long.MAX_VALUE
                ? NEVER
                : new ClusterTime(timestamp - state.meta().getWallOffsetMillis());
    }

    /** Returns when a job that runs reaches its time limit, or {@link #NEVER}. */
    public static ClusterTime expiryOf(Job job) {
        long expires = job.getStatus().getExpiresMillis();
        return expires == 0 ? NEVER : new ClusterTime(expires);
    }

    public long timestamp(ClusterState state) {
        return equals(NEVER) ? Long.MAX_VALUE : millis + state.meta().getWallOffsetMillis();
    }

    public ClusterTime plus(long duration) {
        return equals(NEVER) ? this : new ClusterTime(millis + duration);
    }

    public boolean isAfter(ClusterTime other) {
        return millis > other.millis;
    }

    public ClusterTime min(ClusterTime other) {
        return isAfter(other) ? other : this;
    }

    public ClusterTime max(ClusterTime other) {
        return isAfter(other) ? this : other;
    }

    @Override
    public int compareTo(ClusterTime other) {
        return Long.compare(millis, other.millis);
    }
}

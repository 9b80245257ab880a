package io.surestate.bench.supernode;

import io.surestate.api.limits.SchedulingLimits;

/** Follows the work of one job through its checkpoints, restarts and changes of size. Times are milliseconds. Not thread-safe. */
final class RemainingWork {
    /** A job does no work for so long after a preemption or a change of its size. */
    static final long RESTART_MILLIS = SchedulingLimits.RESIZE_TIME_MILLIS_DEFAULT;

    private final MixJob job;
    private double restTaskMillis;
    private double unsavedTaskMillis;
    private double lostTaskMillis;
    private int tasks;
    private long nowMillis;
    private long pausedUntilMillis;
    private boolean preempted;

    RemainingWork(MixJob job) {
        this.job = job;
        this.restTaskMillis = (double) job.nodes() * job.runMillis();
    }

    void start(long now, int size) {
        nowMillis = now;
        tasks = size;
        pausedUntilMillis = now + (preempted ? RESTART_MILLIS : 0);
    }

    /** Only a preemption shrinks a gang here. The pause of a growth counts as lost if a preemption came before it. */
    void resize(long now, int size) {
        advance(now);
        preempted |= size < tasks;
        tasks = size;
        pausedUntilMillis = now + RESTART_MILLIS;
    }

    void save(long now) {
        advance(now);
        unsavedTaskMillis = 0;
    }

    /** Drops the work since the last checkpoint. */
    void preempt(long now) {
        advance(now);
        restTaskMillis += unsavedTaskMillis;
        lostTaskMillis += unsavedTaskMillis;
        unsavedTaskMillis = 0;
        preempted = true;
        tasks = 0;
    }

    /** Keeps all work. */
    void stop(long now) {
        save(now);
        tasks = 0;
    }

    int tasks() {
        return tasks;
    }

    /** Returns when the running job ends if it keeps its size. */
    long endMillis() {
        return Math.max(nowMillis, pausedUntilMillis) + Math.round(restTaskMillis / tasks);
    }

    /** Returns the accelerator time that preemptions have cost the job since the last call. */
    double takeLoss() {
        double loss = lostTaskMillis * job.perNode();
        lostTaskMillis = 0;
        return loss;
    }

    private void advance(long now) {
        long paused = Math.max(0, Math.min(now, pausedUntilMillis) - nowMillis);
        double done = (double) tasks * (now - nowMillis - paused);
        lostTaskMillis += preempted ? (double) tasks * paused : 0;
        restTaskMillis -= done;
        unsavedTaskMillis += done;
        nowMillis = now;
    }
}

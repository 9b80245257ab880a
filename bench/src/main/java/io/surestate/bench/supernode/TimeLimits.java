package io.surestate.bench.supernode;

import java.util.random.RandomGenerator;

/** Says how well jobs state their run times. No job reaches its limit before its end. */
enum TimeLimits {
    EXACT,
    /** Each limit is one to five times the run time. */
    LONG,
    NONE;

    /** Returns a job's limit, which is 0 for none. */
    long millis(MixJob job, RandomGenerator random) {
        return switch (this) {
            case EXACT -> job.runMillis();
            case LONG -> random.nextLong(job.runMillis(), 5 * job.runMillis());
            case NONE -> 0;
        };
    }
}

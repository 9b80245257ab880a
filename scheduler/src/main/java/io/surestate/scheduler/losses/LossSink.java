package io.surestate.scheduler.losses;

import io.surestate.api.v1.LossCause;

/**
 * Receives device time by cause. Amounts are milli-devices times milliseconds, and each comes with the start of its period. A
 * negative one takes back what was given before.
 */
public interface LossSink {
    void held(long atMillis, LossCause cause, String node, Owner owner, long amount);

    void free(long atMillis, LossCause cause, String node, long amount);

    /** Attributes a part of the free time to the job that had waited longest. */
    void waited(long atMillis, LossCause cause, Owner job, long amount);
}

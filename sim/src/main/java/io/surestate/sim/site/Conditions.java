package io.surestate.sim.site;

import java.util.List;

/**
 * Holds what a job's user made it wait for. A replay meets these conditions anew, since other rules move the jobs that it waits for.
 *
 * @param releaseMillis is from when it waits only for other jobs and for the scheduler
 * @param names are those under which other jobs wait for it
 * @param any is true if one of the awaited events suffices
 * @param array is the uid of its array, or empty
 * @param maxRunning is that of its array, or 0 for no limit
 * @param deadlineMillis is 0 for none
 */
public record Conditions(
        long releaseMillis,
        List<String> names,
        List<Awaited> awaited,
        boolean any,
        String array,
        int maxRunning,
        long deadlineMillis) {
    /** Stands for the first start or the last end of the jobs with a name, and a delay after it. */
    public record Awaited(String name, boolean start, boolean needsSuccess, long delayMillis) {}

    static Conditions from(long millis) {
        return new Conditions(millis, List.of(), List.of(), false, "", 0, 0);
    }

    Conditions inArray(String uid) {
        return new Conditions(releaseMillis, names, awaited, any, uid, maxRunning, deadlineMillis);
    }
}

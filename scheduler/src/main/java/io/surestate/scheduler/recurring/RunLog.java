package io.surestate.scheduler.recurring;

import java.util.Arrays;
import java.util.Optional;

/** The latest runs of one kind of job. Not thread-safe. */
final class RunLog {
    /** This covers more than three weeks of a daily job. */
    private static final int RUNS_MAX = 24;

    /** Holds the arrival times in ascending order. */
    private final long[] times = new long[RUNS_MAX];

    private final long[] runTimes = new long[RUNS_MAX];
    private int size;
    private Arrival latest;
    private Optional<RecurringJob> recurring = Optional.empty();
    private boolean stale;

    RunLog(Arrival first) {
        latest = first;
    }

    /** Adds a run, in any order and possibly again. Returns whether that changed the log. */
    boolean add(Arrival run) {
        int found = Arrays.binarySearch(times, 0, size, run.time());
        boolean known = found >= 0;
        int position = known ? found : -found - 1;
        boolean nothingNew = known && run.ran() <= runTimes[position];
        boolean tooOld = !known && position == 0 && size == RUNS_MAX;
        if (nothingNew || tooOld) {
            return false;
        }
        int at = known ? position : makeRoom(position);
        times[at] = run.time();
        runTimes[at] = run.ran();
        latest = run.time() >= latest.time() ? run : latest;
        stale = true;
        return true;
    }

    /** Returns the free position; a full log drops its oldest run. */
    private int makeRoom(int at) {
        if (size == RUNS_MAX) {
            System.arraycopy(times, 1, times, 0, at - 1);
            System.arraycopy(runTimes, 1, runTimes, 0, at - 1);
            return at - 1;
        }
        System.arraycopy(times, at, times, at + 1, size - at);
        System.arraycopy(runTimes, at, runTimes, at + 1, size - at);
        size++;
        return at;
    }

    boolean ranOnce() {
        return size == 1;
    }

    Arrival latest() {
        return latest;
    }

    Optional<RecurringJob> recurring() {
        if (stale) {
            stale = false;
            long[] ran = Arrays.stream(runTimes, 0, size)
                    .filter(time -> time != Arrival.RUNNING)
                    .sorted()
                    .toArray();
            recurring = Rhythm.of(Arrays.copyOf(times, size))
                    .filter(any -> ran.length > 0)
                    .map(rhythm -> new RecurringJob(latest, rhythm, ran[(ran.length - 1) / 2]));
        }
        return recurring;
    }
}

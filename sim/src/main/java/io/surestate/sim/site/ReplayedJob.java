package io.surestate.sim.site;

/**
 * Tells what became of a recorded job in a replay.
 *
 * @param firstStart is 0 if it never started
 * @param lastStart is that of the run that it finished, after any preemptions, less the work that it kept
 * @param waitMillis is how long it waited for the scheduler, also after preemptions
 * @param runMillis is less than recorded if it reached a shorter time limit
 * @param problem tells why it was refused or never started, and is empty if it ran
 */
public record ReplayedJob(
        RecordedJob recorded,
        long firstStart,
        long lastStart,
        long waitMillis,
        long runMillis,
        int preemptions,
        String problem) {
    static ReplayedJob notRun(RecordedJob recorded, String problem) {
        return new ReplayedJob(recorded, 0, 0, 0, 0, 0, problem);
    }

    public boolean ran() {
        return firstStart != 0;
    }

    boolean timedOut() {
        return ran() && runMillis < recorded.run();
    }

    ReplayedJob startedAt(long time, long waited, long run) {
        return new ReplayedJob(recorded, ran() ? firstStart : time, time, waitMillis + waited, run, preemptions, "");
    }

    ReplayedJob preempted() {
        return new ReplayedJob(recorded, firstStart, lastStart, waitMillis, runMillis, preemptions + 1, "");
    }

    /** Returns the job as it really ran. */
    ReplayedJob asRecorded() {
        return notRun(recorded, "").startedAt(recorded.start(), recorded.waitMillis(), recorded.run());
    }
}

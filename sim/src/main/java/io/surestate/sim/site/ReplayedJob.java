package io.surestate.sim.site;

/**
 * Tells what became of a recorded job in a replay.
 *
 * @param firstStart is 0 if it never started
 * @param lastStart is that of the run that it finished, after any preemptions, less the work that it kept
 * @param problem tells why it was refused or never started, and is empty if it ran
 */
public record ReplayedJob(RecordedJob recorded, long firstStart, long lastStart, int preemptions, String problem) {

    static ReplayedJob notRun(RecordedJob recorded, String problem) {
        return new ReplayedJob(recorded, 0, 0, 0, problem);
    }

    public boolean ran() {
        return firstStart != 0;
    }

    ReplayedJob startedAt(long time) {
        return new ReplayedJob(recorded, ran() ? firstStart : time, time, ran() ? preemptions + 1 : 0, "");
    }
}

package io.surestate.sim.site;

import java.util.OptionalLong;

/**
 * What became of a recorded job in a replay.
 *
 * @param firstStart empty = it never started
 * @param lastStart of the run that it finished, after any preemptions
 * @param problem why it was refused or never started; empty = it ran
 */
public record ReplayedJob(RecordedJob recorded, OptionalLong firstStart, long lastStart, String problem) {
    static ReplayedJob notRun(RecordedJob recorded, String problem) {
        return new ReplayedJob(recorded, OptionalLong.empty(), 0, problem);
    }

    ReplayedJob startedAt(long time) {
        return new ReplayedJob(recorded, OptionalLong.of(firstStart.orElse(time)), time, "");
    }
}

package io.surestate.server.subsystem.sums;

import io.surestate.api.ClockSteps;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.RestorePoint;
import io.surestate.statemachine.row.IndexRows;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the periods for which one allocation counts. A step of the wall clock changes no hours, which then count backwards from the
 * end. A backup ends a period, so that its restore moves no earlier hours. Single use.
 */
final class HeldTime {
    private final List<IndexRows.Period> periods = new ArrayList<>();
    private final long measuredMillis;
    private long sinceMillis;
    private long sinceClusterMillis;
    private long millis;

    /** Takes the change with which the allocation began to count, and the time that its agent has measured. */
    HeldTime(Allocation first, long measuredMillis) {
        this.measuredMillis = measuredMillis;
        this.sinceMillis = first.getChangedMillis();
        this.sinceClusterMillis = first.getChangedClusterMillis();
    }

    void interrupt(RestorePoint restore) {
        end(
                restore.getBackupMillis(),
                restore.getEntryClusterMillis() + restore.getBackupMillis() - restore.getEntryMillis());
        sinceMillis = restore.getBackupMillis();
        sinceClusterMillis = restore.getEntryClusterMillis();
    }

    void end(long toMillis, long toClusterMillis) {
        long byWall = toMillis - sinceMillis;
        long steps = sinceClusterMillis == 0
                ? 0
                : ClockSteps.within(byWall, toClusterMillis - sinceClusterMillis, () -> measuredMillis - millis);
        long length = Math.min(Math.min(AllocationUsages.HELD_MILLIS_MAX - millis, toMillis), byWall - steps);
        if (length > 0) {
            periods.add(new IndexRows.Period(toMillis - length, toMillis));
            millis += length;
        }
    }

    /** Returns the length of all periods. */
    long millis() {
        return millis;
    }

    /** Divides contributions that last from 0 to {@link #millis} among the periods. */
    List<Contribution> spread(List<Contribution> wholes) {
        List<Contribution> parts = new ArrayList<>();
        long done = 0;
        for (IndexRows.Period period : periods) {
            long length = period.toMillis() - period.fromMillis();
            for (Contribution whole : wholes) {
                Tally part = new Tally();
                whole.addTo(part, done, done + length);
                parts.add(new Contribution(
                        whole.account(), whole.key(), period.fromMillis(), period.toMillis(), part.message()));
            }
            done += length;
        }
        return parts;
    }
}

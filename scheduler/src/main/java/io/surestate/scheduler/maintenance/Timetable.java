package io.surestate.scheduler.maintenance;

import io.surestate.api.v1.BatchPhase;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatchOrBuilder;
import io.surestate.scheduler.cluster.usage.LastEnds;
import java.util.Collections;
import java.util.List;
import java.util.PriorityQueue;

/** Estimates the times of a maintenance from its finished batches. Times are timestamps. Immutable. */
final class Timetable {
    /** A repair is assumed to take this long until one has been measured. */
    private static final long REPAIR_MILLIS_ASSUMED = 30 * 60_000;

    /** The jobs of a drained batch are assumed to stop within this time. */
    private static final long STOP_MILLIS = 60_000;

    private final Moment at;
    private final long repairMillis;
    private final long emptyingMillis;
    private final long drainFrom;

    Timetable(Moment at, List<? extends MaintenanceBatchOrBuilder> batches) {
        this.at = at;
        Maintenance maintenance = at.maintenance();
        List<? extends MaintenanceBatchOrBuilder> measured = batches.stream()
                .filter(batch -> batch.getPhase() == BatchPhase.BATCH_PHASE_DONE && batch.getRepairStartedMillis() != 0)
                .toList();
        repairMillis = (long) measured.stream()
                .mapToLong(batch -> Math.max(0, batch.getFinishedMillis() - batch.getRepairStartedMillis()))
                .average()
                .orElse((double) Math.min(REPAIR_MILLIS_ASSUMED, maintenance.getTimeoutMillis())
                        + maintenance.getStableAfterMillis());
        emptyingMillis = (long) measured.stream()
                .mapToLong(batch -> Math.max(0, batch.getRepairStartedMillis() - batch.getStartedMillis()))
                .average()
                .orElse(0);
        long left = batches.stream()
                .filter(batch -> batch.getPhase() != BatchPhase.BATCH_PHASE_DONE)
                .count();
        long rounds = Math.ceilDiv(left, maintenance.getMaxUnavailable());
        drainFrom = maintenance.getDeadlineMillis() == 0
                ? LastEnds.NEVER
                : Math.max(1, maintenance.getDeadlineMillis() - rounds * (repairMillis + STOP_MILLIS));
    }

    /** Returns how long a batch is out of service once it is empty. */
    long repairMillis() {
        return repairMillis;
    }

    /** Returns from when the remaining repairs must follow each other without a pause to meet the deadline, or {@link LastEnds#NEVER}. */
    long drainFrom() {
        return drainFrom;
    }

    /**
     * Returns when the last batch should be back, or 0 if that depends on a job without a time limit.
     *
     * @param repairStarts has the start of each batch that is under repair, and the latest start of each that is emptying
     * @param pending has the time by which each other batch would be empty if it took no more jobs
     */
    long expectedEnd(List<Long> repairStarts, List<Long> pending) {
        if (drainFrom == LastEnds.NEVER
                && (repairStarts.contains(LastEnds.NEVER) || pending.contains(LastEnds.NEVER))) {
            return 0;
        }
        long latest = Math.max(at.now(), drainFrom);
        PriorityQueue<Long> returns = new PriorityQueue<>();
        repairStarts.forEach(start -> returns.add(Math.max(at.now(), Math.min(start, latest) + repairMillis)));
        while (returns.size() < at.maintenance().getMaxUnavailable()) {
            returns.add(at.now());
        }
        for (long emptyBy : pending.stream().sorted().toList()) {
            long turn = returns.remove();
            // A batch takes new jobs until its turn, so it needs as long to empty as the others did.
            long empty = Math.max(emptyBy, turn + emptyingMillis);
            returns.add(Math.max(turn, Math.min(empty, latest)) + repairMillis);
        }
        long end = Collections.max(returns);
        long deadline = at.maintenance().getDeadlineMillis();
        return deadline != 0 && drainFrom > at.now() ? Math.min(end, deadline) : end;
    }
}

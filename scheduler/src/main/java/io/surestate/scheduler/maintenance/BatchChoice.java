package io.surestate.scheduler.maintenance;

import io.surestate.api.v1.BatchPhase;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.usage.LastEnds;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Chooses the batches that empty next. Pure. */
final class BatchChoice {
    /** A rack with a node that is down comes last, so that the node has time to return. */
    private static final Comparator<Candidate> SOONEST = Comparator.comparing(
                    (Candidate one) -> one.occupancy().hasNodesDown())
            .thenComparing(Candidate::neverEmpties)
            .thenComparing(one -> !one.occupancy().canBeRepaired())
            .thenComparingLong(one -> one.occupancy().emptyBy())
            .thenComparingInt(one -> one.occupancy().occupants().size())
            .thenComparingInt(Candidate::index);

    /**
     * This is a batch that is pending or emptying.
     *
     * @param reserved is a tenant's window that its repair would cut into
     */
    record Candidate(int index, MaintenanceBatch.Builder batch, Occupancy occupancy, Optional<Window> reserved) {
        /** Says why the batch cannot be chosen. A reservation gives way only when the deadline leaves no more time. */
        Optional<String> obstacle(boolean overdue) {
            return occupancy
                    .obstacle()
                    .or(() -> reserved.filter(window -> !overdue)
                            .map(window -> "waits for the end of reservation " + window.name()));
        }

        /** Returns when its repair could begin if it took no more jobs, or {@link LastEnds#NEVER}. */
        long freeFrom() {
            return Math.max(occupancy.emptyBy(), reserved.map(Window::end).orElse(0L));
        }

        boolean isEmptying() {
            return batch.getPhase() == BatchPhase.BATCH_PHASE_EMPTYING;
        }

        boolean neverEmpties() {
            return occupancy.emptyBy() == LastEnds.NEVER;
        }
    }

    private BatchChoice() {}

    /**
     * Returns at most so many batches. One that is emptying stays, since it has turned away jobs already. It yields only to a batch that
     * can be repaired before it is empty, or if it waits for a job without a time limit.
     *
     * @param nextTurn is when a repair that begins now would be over
     */
    static List<Candidate> of(List<Candidate> all, long slots, long nextTurn, boolean overdue) {
        List<Candidate> sorted = all.stream()
                .filter(one -> one.obstacle(overdue).isEmpty())
                .sorted(SOONEST)
                .toList();
        return sorted.stream()
                .sorted(Comparator.comparingInt(one -> rank(one, nextTurn)))
                .limit(Math.max(0, slots))
                .toList();
    }

    private static int rank(Candidate one, long nextTurn) {
        if (one.reserved().isPresent()) {
            return one.isEmptying() ? 6 : 7;
        }
        if (one.neverEmpties()) {
            return one.isEmptying() ? 4 : 5;
        }
        if (one.isEmptying()) {
            return one.occupancy().emptyBy() <= nextTurn && !one.occupancy().isReturning() ? 0 : 2;
        }
        return one.occupancy().canBeRepaired() && !one.occupancy().hasNodesDown() ? 1 : 3;
    }
}

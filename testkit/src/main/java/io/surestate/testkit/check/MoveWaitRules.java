package io.surestate.testkit.check;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Maintenance;
import io.surestate.statemachine.state.Change;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Checks that a restart in place waits for a move only briefly, and only on the nodes of an advance reservation. Not thread-safe. */
final class MoveWaitRules {
    private final Map<String, AdvanceReservation> reservations = new HashMap<>();

    /** Holds the end of each job's wait, by its uid. */
    private final Map<String, Long> ends = new HashMap<>();

    /** @param nominations are those that exist before this change */
    Optional<String> follow(Change change, long timeMillis, Collection<Allocation> nominations) {
        if (change instanceof Change.ResourcePut put && put.object() instanceof AdvanceReservation reservation) {
            reservations.put(put.name(), reservation);
        } else if (change instanceof Change.ResourceDeleted deleted && deleted.object() instanceof AdvanceReservation) {
            reservations.remove(deleted.name());
        } else if (change instanceof Change.ResourcePut put && put.object() instanceof Maintenance maintenance) {
            reservations.values().removeIf(old -> old.getMaintenance().equals(put.name()));
            maintenance.getStatus().getReservationsList().forEach(window -> reservations.put(window.getName(), window));
        } else if (change instanceof Change.ResourceDeleted deleted && deleted.object() instanceof Maintenance) {
            reservations.values().removeIf(old -> old.getMaintenance().equals(deleted.name()));
        } else if (change instanceof Change.JobFinished finished) {
            ends.remove(finished.job().getUid());
        } else if (change instanceof Change.JobPut put) {
            long end = put.job().getStatus().getRestart().getMoveUntilMillis();
            Long before = ends.put(put.job().getUid(), end);
            if (end != 0 && !Long.valueOf(end).equals(before)) {
                return begins(put.job(), end - timeMillis, nominations);
            }
        }
        return Optional.empty();
    }

    private Optional<String> begins(Job job, long millis, Collection<Allocation> nominations) {
        if (millis > JobLimits.SUSPECT_WAIT_MILLIS) {
            return Optional.of("job " + job.getUid() + " waits " + millis + " ms for a move");
        }
        boolean isReserved = nominations.stream()
                .filter(nomination -> nomination.getTask().getJobUid().equals(job.getUid()))
                .anyMatch(nomination -> reservations.values().stream()
                        .anyMatch(reservation -> reservation.getNodesList().contains(nomination.getNode())
                                && !reservation.getTenantsList().contains(job.getTenant())));
        return isReserved
                ? Optional.empty()
                : Optional.of(
                        "job " + job.getUid() + " waits for a move, but none of its nodes is reserved for others");
    }
}

package io.surestate.testkit.check;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Maintenance;
import io.surestate.statemachine.state.Change;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides independently of the scheduler whether an eviction may ignore the {@code minReady} of a service. It may for another tenant's job
 * that was submitted {@code reserveAfter} ago, and for a reservation of the node that began as long ago. Not thread-safe.
 */
final class MinReadyOverrides {
    private final Map<String, Job> jobs = new HashMap<>();
    /** Holds the earliest start of any reservation, by node. A plan may be applied after its reservation has changed. */
    private final Map<String, Long> reservedSince = new HashMap<>();

    private long reserveAfterMillis;
    /** This is the largest so far, since a plan may be applied after the wall clock was set back. */
    private long wallOffsetMillis = Long.MIN_VALUE;

    void follow(Change change) {
        switch (change) {
            case Change.MetaPut put -> {
                reserveAfterMillis = put.meta().getSettings().getKeepRoomAfterMillis();
                wallOffsetMillis = Math.max(wallOffsetMillis, put.meta().getWallOffsetMillis());
            }
            case Change.JobPut put -> jobs.put(put.job().getUid(), put.job());
            case Change.ResourcePut put when put.object() instanceof AdvanceReservation reservation -> add(reservation);
            case Change.ResourcePut put
            when put.object() instanceof Maintenance maintenance ->
                maintenance.getStatus().getReservationsList().forEach(this::add);
            default -> {}
        }
    }

    private void add(AdvanceReservation reservation) {
        reservation.getNodesList().forEach(node -> reservedSince.merge(node, reservation.getStartMillis(), Math::min));
    }

    /** @param timeMillis is the cluster time of the entry that has the gang */
    boolean allows(GangPlacement gang, Eviction eviction, String victimTenant, long timeMillis) {
        Optional<Long> since = gang.getJobUid().isEmpty()
                ? Optional.ofNullable(reservedSince.get(eviction.getAllocation().getNode()))
                : Optional.ofNullable(jobs.get(gang.getJobUid()))
                        .filter(claimant -> !claimant.getTenant().equals(victimTenant))
                        .map(claimant -> jobs.getOrDefault(claimant.getElement().getArrayUid(), claimant))
                        .map(Job::getCreatedMillis);
        return eviction.getIgnoreMinReady()
                && since.filter(start -> start + reserveAfterMillis <= timeMillis + wallOffsetMillis)
                        .isPresent();
    }
}

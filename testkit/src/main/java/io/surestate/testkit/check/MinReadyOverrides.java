package io.surestate.testkit.check;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Maintenance;
import io.surestate.statemachine.state.Change;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides independently of the scheduler whether an eviction may ignore the {@code minReady} of a service. It may for another tenant's job
 * that was submitted {@code reserveAfter} ago, and for a reservation of the node that began as long ago. Not thread-safe.
 */
final class MinReadyOverrides {
    private final Map<String, Job> jobs = new HashMap<>();
    /** Holds the reservations of each object by the revision from which it had them, since a plan is made on an earlier state. */
    private final Map<String, NavigableMap<Long, List<AdvanceReservation>>> reservations = new HashMap<>();

    private long reserveAfterMillis;
    /** This is the largest so far, since a plan may be applied after the wall clock was set back. */
    private long wallOffsetMillis = Long.MIN_VALUE;

    void follow(Change change, long revision) {
        switch (change) {
            case Change.MetaPut put -> {
                reserveAfterMillis = put.meta().getSettings().getKeepRoomAfterMillis();
                wallOffsetMillis = Math.max(wallOffsetMillis, put.meta().getWallOffsetMillis());
            }
            case Change.JobPut put -> jobs.put(put.job().getUid(), put.job());
            case Change.ResourcePut put
            when put.object() instanceof AdvanceReservation reservation ->
                versions(put).put(revision, List.of(reservation));
            case Change.ResourcePut put
            when put.object() instanceof Maintenance maintenance ->
                versions(put).put(revision, maintenance.getStatus().getReservationsList());
            default -> {}
        }
    }

    private NavigableMap<Long, List<AdvanceReservation>> versions(Change.ResourcePut put) {
        return reservations.computeIfAbsent(put.kind() + "/" + put.name(), first -> new TreeMap<>());
    }

    private Optional<Long> reservedSince(String node, long revision) {
        return reservations.values().stream()
                .flatMap(versions -> Stream.ofNullable(versions.floorEntry(revision)))
                .flatMap(version -> version.getValue().stream())
                .filter(reservation -> reservation.getNodesList().contains(node))
                .map(AdvanceReservation::getStartMillis)
                .min(Long::compare);
    }

    /**
     * @param seenRevision is that of the gang's plan
     * @param timeMillis is the cluster time of the entry that has the plan
     */
    boolean allows(GangPlacement gang, Eviction eviction, String victimTenant, long seenRevision, long timeMillis) {
        Optional<Long> since = gang.getJobUid().isEmpty()
                ? reservedSince(eviction.getAllocation().getNode(), seenRevision)
                : Optional.ofNullable(jobs.get(gang.getJobUid()))
                        .filter(claimant -> !claimant.getTenant().equals(victimTenant))
                        .map(claimant -> jobs.getOrDefault(claimant.getElement().getArrayUid(), claimant))
                        .map(Job::getCreatedMillis);
        return since.filter(start -> start + reserveAfterMillis <= timeMillis + wallOffsetMillis)
                .isPresent();
    }
}

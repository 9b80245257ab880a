package io.surestate.scheduler.maintenance;

import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.BatchPhase;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.MaintenancePhase;
import io.surestate.api.v1.MaintenanceStatus;
import io.surestate.log.v1.AdvanceMaintenance;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.statemachine.maintenance.InferredUpdates;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides the next step of a rolling maintenance. All that it knows is in the replicated state, so a new leader continues where the
 * last one stopped. An instance decides one step.
 *
 * <p>A batch is PENDING until {@link BatchChoice} picks it. {@link Emptying} then reserves its nodes from the end of its last job. Once
 * it is empty, {@link BatchRepair} cordons and repairs it, and returns it when it has stayed healthy.
 */
public final class MaintenancePlanner {
    /** The expected end is stored again when it has moved by this much, and by a twentieth of the time that is left. */
    private static final long ESTIMATE_PRECISION_MILLIS = 60_000;

    private static final int ESTIMATE_PARTS = 20;

    /** Reservations last at least this long, so that estimates of starts do not count on a very short repair. */
    private static final long WINDOW_MILLIS_MIN = 60_000;

    private final Moment at;
    private final Maintenance maintenance;
    private final List<MaintenanceBatch.Builder> batches;
    private final NodeChanges changes;
    private final MaintenanceStatus.Builder status;

    private MaintenancePlanner(Moment at) {
        this.at = at;
        this.maintenance = at.maintenance();
        this.batches = maintenance.getStatus().getBatchesList().stream()
                .map(MaintenanceBatch::toBuilder)
                .toList();
        this.changes = new NodeChanges(at);
        this.status = maintenance.getStatus().toBuilder().clearBatches().clearReservations();
    }

    /** Returns a command for each maintenance that has something to do at this cluster time. */
    public static List<AdvanceMaintenance> plan(ClusterState state, long clusterMillis) {
        long now = new ClusterTime(clusterMillis).timestamp(state);
        return ResourceKinds.MAINTENANCE.in(state).values().stream()
                .filter(maintenance -> !Maintenances.isFinished(maintenance))
                .flatMap(maintenance -> new MaintenancePlanner(new Moment(state, maintenance, now)).step().stream())
                .toList();
    }

    private Optional<AdvanceMaintenance> step() {
        followRepairs();
        Map<Integer, Occupancy> unrepaired = unrepairedBatches();
        Timetable timetable = new Timetable(at, batches);
        TenantWindows windows = new TenantWindows(at, timetable);
        List<BatchChoice.Candidate> waiting = new ArrayList<>();
        unrepaired.forEach((index, occupancy) ->
                waiting.add(new BatchChoice.Candidate(index, batches.get(index), occupancy, windows.of(occupancy))));
        boolean overdue = timetable.drainFrom() <= at.now();
        boolean halted = maintenance.getPaused()
                || maintenance.getCancelled()
                || first(BatchPhase.BATCH_PHASE_FAILED).isPresent();
        long slots = halted
                ? 0
                : maintenance.getMaxUnavailable()
                        - batches.stream().filter(Maintenances::isClosed).count();
        Set<Integer> chosen = new TreeSet<>();
        BatchChoice.of(waiting, slots, at.now() + timetable.repairMillis(), overdue)
                .forEach(one -> chosen.add(one.index()));
        // A batch that has come back unhealthy holds up all others until it has recovered, by itself or by a retry.
        boolean mayRepair =
                unhealthyBatch().isEmpty() && batches.stream().allMatch(batch -> batch.getFailedCount() == 0);
        for (BatchChoice.Candidate one : waiting) {
            if (!chosen.contains(one.index())) {
                one.batch()
                        .setPhase(BatchPhase.BATCH_PHASE_PENDING)
                        .clearStartedMillis()
                        .setMessage(one.obstacle(overdue).orElse(""));
            } else if (mayRepair && one.occupancy().canBeRepaired()) {
                repair(one.batch()).begin(one.occupancy());
            } else {
                empty(one, timetable);
            }
        }
        conclude();
        estimate(waiting, timetable);
        return command();
    }

    private void followRepairs() {
        boolean retries = status.getRetries() != maintenance.getRetries()
                && !maintenance.getPaused()
                && !maintenance.getCancelled();
        if (retries) {
            status.setRetries(maintenance.getRetries());
        }
        for (MaintenanceBatch.Builder batch : batches) {
            boolean hadFailed = batch.getPhase() == BatchPhase.BATCH_PHASE_FAILED;
            if (!at.storesUpdates()) {
                InferredUpdates.addTo(batch, at.state());
            }
            if (Maintenances.isClosed(batch)) {
                repair(batch).follow();
            }
            if (retries && hadFailed) {
                repair(batch).retry();
            }
        }
    }

    /** Returns the batches that have yet to be repaired, and finishes those that have no node left. */
    private Map<Integer, Occupancy> unrepairedBatches() {
        Map<Integer, Occupancy> waiting = new TreeMap<>();
        for (int index = 0; index < batches.size(); index++) {
            MaintenanceBatch.Builder batch = batches.get(index);
            if (batch.getPhase() != BatchPhase.BATCH_PHASE_DONE && !Maintenances.isClosed(batch)) {
                Occupancy occupancy = new Occupancy(at, batch);
                if (occupancy.nodes().isEmpty()) {
                    repair(batch).finish();
                } else {
                    waiting.put(index, occupancy);
                }
            }
        }
        return waiting;
    }

    private void empty(BatchChoice.Candidate one, Timetable timetable) {
        if (!one.isEmptying()) {
            one.batch().setPhase(BatchPhase.BATCH_PHASE_EMPTYING).setStartedMillis(at.now());
        }
        one.batch().setMessage(one.occupancy().describe());
        String name = Maintenances.reservation(maintenance, one.index());
        Emptying emptying = new Emptying(at, one.occupancy(), timetable.drainFrom());
        long start = emptying.windowStart(maintenance.getStatus().getReservationsList().stream()
                .filter(stored -> stored.getName().equals(name))
                .mapToLong(AdvanceReservation::getStartMillis)
                .findFirst());
        status.addReservationsBuilder()
                .setName(name)
                .setMaintenance(maintenance.getName())
                .addAllNodes(one.occupancy().nodes().stream()
                        .map(node -> node.node().getName())
                        .toList())
                .setStartMillis(start)
                .setDurationMillis(Math.max(WINDOW_MILLIS_MIN, timetable.repairMillis()));
        emptying.cordons(start).forEach(changes::keep);
    }

    /** Sets the phase and the message of the whole, and keeps the batches closed that are not back. */
    private void conclude() {
        boolean repairing = batches.stream().anyMatch(Maintenances::isInRepair);
        Optional<MaintenanceBatch.Builder> failed = first(BatchPhase.BATCH_PHASE_FAILED);
        status.setMessage(failed.or(this::unhealthyBatch)
                .or(this::blockedBatch)
                .map(batch -> named(batch) + batch.getMessage())
                .orElse(""));
        if (batches.stream().allMatch(batch -> batch.getPhase() == BatchPhase.BATCH_PHASE_DONE)) {
            status.setPhase(MaintenancePhase.MAINTENANCE_PHASE_COMPLETED).setFinishedMillis(at.now());
        } else if (maintenance.getCancelled() && !repairing) {
            status.setPhase(MaintenancePhase.MAINTENANCE_PHASE_CANCELLED).setFinishedMillis(at.now());
            batches.stream()
                    .filter(Maintenances::isClosed)
                    .forEach(batch -> repair(batch).abandon());
        } else {
            batches.stream()
                    .filter(Maintenances::isClosed)
                    .forEach(batch -> repair(batch).keepClosed());
            status.setPhase(failed.isPresent() ? MaintenancePhase.MAINTENANCE_PHASE_FAILED : unfinishedPhase());
        }
    }

    private MaintenancePhase unfinishedPhase() {
        return maintenance.getPaused()
                ? MaintenancePhase.MAINTENANCE_PHASE_PAUSED
                : MaintenancePhase.MAINTENANCE_PHASE_RUNNING;
    }

    private String named(MaintenanceBatch.Builder batch) {
        return batch.getDomain().isEmpty()
                ? ""
                : Maintenances.name(batch, at.state().shortNames()) + ": ";
    }

    private Optional<MaintenanceBatch.Builder> unhealthyBatch() {
        return batches.stream()
                .filter(batch -> batch.getPhase() == BatchPhase.BATCH_PHASE_CHECKING && batch.getHealthyMillis() == 0)
                .findFirst();
    }

    /** Returns a batch that cannot begin, if no other is under way. */
    private Optional<MaintenanceBatch.Builder> blockedBatch() {
        return batches.stream().anyMatch(Maintenances::isUnavailable)
                ? Optional.empty()
                : batches.stream()
                        .filter(batch -> !batch.getMessage().isEmpty())
                        .findFirst();
    }

    private void estimate(List<BatchChoice.Candidate> waiting, Timetable timetable) {
        if (status.getPhase() != MaintenancePhase.MAINTENANCE_PHASE_RUNNING
                || maintenance.getCancelled()
                || blockedBatch().isPresent()) {
            status.clearExpectedEndMillis();
            return;
        }
        List<Long> starts = new ArrayList<>();
        List<Long> pending = new ArrayList<>();
        batches.stream().filter(Maintenances::isInRepair).forEach(batch -> starts.add(batch.getRepairStartedMillis()));
        waiting.stream()
                .filter(one -> !Maintenances.isInRepair(one.batch()))
                .forEach(one -> (one.isEmptying() ? starts : pending).add(one.freeFrom()));
        long end = timetable.expectedEnd(starts, pending);
        if (Math.abs(end - status.getExpectedEndMillis())
                > Math.max(ESTIMATE_PRECISION_MILLIS, (end - at.now()) / ESTIMATE_PARTS)) {
            status.setExpectedEndMillis(end);
        }
    }

    private Optional<AdvanceMaintenance> command() {
        MaintenanceStatus before = maintenance.getStatus();
        AdvanceMaintenance.Builder command = AdvanceMaintenance.newBuilder()
                .setName(maintenance.getName())
                .setSeenRevision(before.getRevision())
                .setStatus(status);
        for (int index = 0; index < batches.size(); index++) {
            MaintenanceBatch batch = (at.storesUpdates()
                            ? batches.get(index)
                            : batches.get(index).clearUpdates())
                    .build();
            if (!batch.equals(before.getBatches(index))) {
                command.addBatchesBuilder().setIndex(index).setBatch(batch);
            }
        }
        changes.addTo(command);
        boolean unchanged = command.getBatchesCount() == 0
                && command.getCordonsCount() == 0
                && command.getStatus().equals(before.toBuilder().clearBatches().build());
        return unchanged ? Optional.empty() : Optional.of(command.build());
    }

    private Optional<MaintenanceBatch.Builder> first(BatchPhase phase) {
        return batches.stream().filter(batch -> batch.getPhase() == phase).findFirst();
    }

    private BatchRepair repair(MaintenanceBatch.Builder batch) {
        return new BatchRepair(at, batch, changes);
    }
}

package io.surestate.cli.resource;

import io.surestate.api.HostRanges;
import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.BatchPhase;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.MaintenanceStatus;
import io.surestate.api.v1.UpdateState;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Table;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Formats rolling maintenances. Immutable. */
public record MaintenanceTable(Ages ages) {
    /** The details list at most so many batches that are pending, and as many that are done. */
    private static final int QUIET_ROWS_MAX = 10;

    /** Returns one row for each. */
    public String of(List<Maintenance> maintenances) {
        Table table = new Table("NAME", "PHASE", "UPDATED", "UNAVAILABLE", "END", "MESSAGE");
        for (Maintenance maintenance : maintenances) {
            table.row(
                    maintenance.getName(),
                    phase(maintenance),
                    updated(maintenance) + "/" + Maintenances.nodes(maintenance).count(),
                    unavailable(maintenance) + "/" + maintenance.getMaxUnavailable(),
                    end(maintenance),
                    maintenance.getStatus().getMessage());
        }
        return table.toString();
    }

    /** Returns the row of one maintenance, its batches, and the nodes that have failed or were missed. */
    public String details(Maintenance maintenance) {
        Table table = new Table("BATCH", "NODES", "PHASE", "FOR", "MESSAGE");
        List<MaintenanceBatch> batches = maintenance.getStatus().getBatchesList();
        Map<BatchPhase, Integer> seen = new EnumMap<>(BatchPhase.class);
        int omitted = 0;
        for (int index = 0; index < batches.size(); index++) {
            MaintenanceBatch batch = batches.get(index);
            boolean quiet =
                    !Maintenances.isUnavailable(batch) && batch.getMessage().isEmpty();
            if (quiet && seen.merge(batch.getPhase(), 1, Integer::sum) > QUIET_ROWS_MAX) {
                omitted++;
            } else {
                table.row(
                        batch.getName(),
                        batch.getNodesCount(),
                        Maintenances.word(batch.getPhase()),
                        ages.since(phaseStart(batch)),
                        batch.getMessage() + window(maintenance, index));
            }
        }
        return of(List.of(maintenance)) + "\n" + table
                + (omitted == 0 ? "" : "... and " + omitted + " more that are pending or done; -o yaml lists all\n")
                + (maintenance.getDeadlineMillis() == 0
                        ? ""
                        : "\nDeadline: " + utc(maintenance.getDeadlineMillis()) + "\n")
                + failures(maintenance)
                + missed(maintenance).map(text -> "\n" + text + "\n").orElse("");
    }

    /** Names the nodes whose hooks have failed, those with the same message together. */
    private static String failures(Maintenance maintenance) {
        Map<String, List<String>> byMessage = new TreeMap<>();
        maintenance.getStatus().getBatchesList().stream()
                .flatMap(batch -> batch.getUpdatesList().stream())
                .filter(update -> update.getState() == UpdateState.UPDATE_STATE_FAILED)
                .forEach(update -> byMessage
                        .computeIfAbsent(update.getMessage(), first -> new ArrayList<>())
                        .add(update.getNode()));
        Table table = new Table("FAILED", "MESSAGE");
        byMessage.forEach((message, nodes) -> table.row(HostRanges.of(nodes), message));
        return byMessage.isEmpty() ? "" : "\n" + table;
    }

    private static long phaseStart(MaintenanceBatch batch) {
        return LongStream.of(
                        batch.getStartedMillis(),
                        batch.getRepairStartedMillis(),
                        batch.getRepairEndedMillis(),
                        batch.getFinishedMillis())
                .reduce(0, Math::max);
    }

    private String window(Maintenance maintenance, int index) {
        return maintenance.getStatus().getReservationsList().stream()
                .filter(window -> window.getName().equals(Maintenances.reservation(maintenance, index))
                        && window.getStartMillis() > ages.nowMillis())
                .map(window ->
                        "; takes jobs that end within " + Ages.length(window.getStartMillis() - ages.nowMillis()))
                .findFirst()
                .orElse("");
    }

    private String end(Maintenance maintenance) {
        MaintenanceStatus status = maintenance.getStatus();
        if (status.getFinishedMillis() != 0) {
            return utc(status.getFinishedMillis());
        }
        return status.getExpectedEndMillis() == 0
                ? "unknown"
                : "in about " + Ages.length(status.getExpectedEndMillis() - ages.nowMillis());
    }

    private static String utc(long millis) {
        return Ages.moment(millis) + " UTC";
    }

    /** Returns the phase, or CANCELLING while a cancelled maintenance waits for its last repairs. */
    public static String phase(Maintenance maintenance) {
        return maintenance.getCancelled() && !Maintenances.isFinished(maintenance)
                ? "CANCELLING"
                : maintenance.getStatus().getPhase().name().replace("MAINTENANCE_PHASE_", "");
    }

    /** Counts the nodes of the batches that are back in service. */
    public static int updated(Maintenance maintenance) {
        return maintenance.getStatus().getBatchesList().stream()
                .filter(batch -> batch.getPhase() == BatchPhase.BATCH_PHASE_DONE)
                .mapToInt(batch -> batch.getNodesCount() - batch.getMissedCount())
                .sum();
    }

    private static long unavailable(Maintenance maintenance) {
        return Maintenances.isFinished(maintenance)
                ? 0
                : maintenance.getStatus().getBatchesList().stream()
                        .filter(Maintenances::isUnavailable)
                        .count();
    }

    /** Names the nodes that its finished batches have left out. */
    public static Optional<String> missed(Maintenance maintenance) {
        List<String> nodes = maintenance.getStatus().getBatchesList().stream()
                .flatMap(batch -> batch.getMissedList().stream())
                .sorted()
                .toList();
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of("Not updated, since they were down, removed or skipped: " + HostRanges.of(nodes));
    }
}

package io.surestate.scheduler.summary;

import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.node.Closures;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.ClosureKind;
import io.surestate.api.v1.DueCause;
import io.surestate.api.v1.DueService;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.usage.Calendars;
import io.surestate.scheduler.cluster.usage.LastEnds;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds why and from when the nodes of a domain are due for service. Immutable once constructed. */
final class DueServices {
    /** Maps the name of a node to its causes. Those of one cause and reason count together. */
    private final Map<String, List<DueService>> byNode = new LinkedHashMap<>();

    DueServices(ClusterState state, long now) {
        for (Window window : Calendars.of(state, now).windows()) {
            if (window.reservation().getTenantsCount() == 0 && window.preempts()) {
                window.reservation()
                        .getNodesList()
                        .forEach(node -> add(node, DueCause.DUE_CAUSE_RESERVATION, window.name(), window.start()));
            }
        }
        for (NodeEntry entry : state.cordonedNodes()) {
            Closures.of(entry.node().getStatus()).stream()
                    .filter(closure -> closure.getDrain() && closure.getKind() != ClosureKind.CLOSURE_KIND_MAINTENANCE)
                    .forEach(drain -> add(
                            entry.node().getName(),
                            DueCause.DUE_CAUSE_DRAIN,
                            drain.getReason(),
                            drain.getSinceMillis()));
        }
        Map<String, Long> ends = LastEnds.ofMaintenanceReservations(state, now);
        ResourceKinds.MAINTENANCE.in(state).values().stream()
                .filter(maintenance -> !Maintenances.isFinished(maintenance))
                .forEach(maintenance -> addBatches(maintenance, ends));
    }

    /** A pending batch is not due yet. Otherwise every rack would be, for days. */
    private void addBatches(Maintenance maintenance, Map<String, Long> ends) {
        for (AdvanceReservation window : maintenance.getStatus().getReservationsList()) {
            // Beside a job without a time limit the window keeps moving, so its start says nothing.
            long from = ends.getOrDefault(window.getName(), 0L) == LastEnds.NEVER ? 0 : window.getStartMillis();
            window.getNodesList()
                    .forEach(node -> add(node, DueCause.DUE_CAUSE_MAINTENANCE, maintenance.getName(), from));
        }
        for (MaintenanceBatch batch : maintenance.getStatus().getBatchesList()) {
            batch.getBaselinesList()
                    .forEach(node -> add(
                            node.getNode(),
                            DueCause.DUE_CAUSE_MAINTENANCE,
                            maintenance.getName(),
                            batch.getRepairStartedMillis()));
        }
    }

    private void add(String node, DueCause cause, String reason, long from) {
        byNode.computeIfAbsent(node, first -> new ArrayList<>())
                .add(DueService.newBuilder()
                        .setCause(cause)
                        .setReason(reason)
                        .setFromMillis(from)
                        .setNodes(1)
                        .build());
    }

    /** Returns the earliest service of most of these nodes, or else the earliest of any. So one drained node hides no window. */
    Optional<DueService> of(List<String> nodes) {
        Map<Map.Entry<DueCause, String>, DueService> sums = new LinkedHashMap<>();
        for (String node : nodes) {
            for (DueService due : byNode.getOrDefault(node, List.of())) {
                sums.merge(Map.entry(due.getCause(), due.getReason()), due, DueServices::sum);
            }
        }
        return sums.values().stream()
                .min(Comparator.comparing((DueService due) -> 2 * due.getNodes() <= nodes.size())
                        .thenComparingLong(DueService::getFromMillis));
    }

    private static DueService sum(DueService one, DueService other) {
        return one.toBuilder()
                .setNodes(one.getNodes() + other.getNodes())
                .setFromMillis(Math.min(one.getFromMillis(), other.getFromMillis()))
                .build();
    }
}

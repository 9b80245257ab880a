package io.surestate.scheduler.summary;

import io.surestate.api.Quotas;
import io.surestate.api.node.ShortNames;
import io.surestate.api.v1.DomainSummary;
import io.surestate.api.v1.LargestGang;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TopologySummary;
import io.surestate.api.v1.WithheldCause;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.calendar.PreallocatedNodes;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.capacity.DomainOffers;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.usage.Calendars;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.summary.NodeDevices.Size;
import io.surestate.scheduler.view.DomainViews;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Sums up what is used, reserved, out of service and free in each topology domain. Commands, metrics and the console all show this
 * result. It counts without searching, so it visits each node once for each level. Pure.
 */
public final class DomainSummaries {
    private final List<NodeDevices> nodes = new ArrayList<>();
    private final DomainOffers budgets;
    private final long now;
    private final ShortNames shortNames;
    private final DueServices due;

    /** Maps the name of a node to its present and coming windows. */
    private final Map<String, List<Window>> windows = new LinkedHashMap<>();

    private DomainSummaries(
            ClusterState state, ReservationCalendar calendar, Set<String> backfill, Set<String> withheldBudgets) {
        now = calendar.now();
        shortNames = state.shortNames();
        due = new DueServices(state, now);
        budgets = DomainViews.of(state, amount -> withheldBudgets.contains(amount.label()) ? 0 : amount.free())
                .orElseThrow();
        for (Window window : calendar.windows()) {
            window.reservation()
                    .getNodesList()
                    .forEach(node -> windows.computeIfAbsent(node, first -> new ArrayList<>())
                            .add(window));
        }
        state.nodes()
                .forEach(entry -> nodes.add(
                        new NodeDevices(entry, reservationOf(entry.node().getName(), backfill))));
    }

    /** Returns the summary at a timestamp, given what the queue keeps for recurring jobs and for its first blocked jobs. */
    public static TopologySummary of(
            ClusterState state, long now, List<PreallocatedNodes> preallocated, BackfillReservations reservations) {
        PlacementView.Reserved backfill = reservations.reserved();
        ReservationCalendar calendar = Calendars.of(state, now).with(preallocated);
        return new DomainSummaries(state, calendar, backfill.nodes(), backfill.consumables())
                .summarize(Fabric.of(state.nodes().stream()
                        .map(entry -> entry.node().getSpec().getDomainsList())
                        .toList()));
    }

    private List<Window> windowsOf(String node) {
        return windows.getOrDefault(node, List.of());
    }

    private Optional<WithheldCause> reservationOf(String node, Set<String> backfill) {
        for (Window window : windowsOf(node)) {
            if (window.start() <= now) {
                return Optional.of(
                        window.preallocated()
                                ? WithheldCause.WITHHELD_CAUSE_PREALLOCATION
                                : WithheldCause.WITHHELD_CAUSE_RESERVATION);
            }
        }
        return backfill.contains(node) ? Optional.of(WithheldCause.WITHHELD_CAUSE_BACKFILL) : Optional.empty();
    }

    private TopologySummary summarize(Fabric fabric) {
        TopologySummary.Builder summary = TopologySummary.newBuilder().setTotal(sum(nodes));
        fabric.levels().stream()
                .flatMap(level -> fabric.domains(level).stream())
                .sorted(Comparator.comparing(domain -> domain.path() + "/"))
                .forEach(domain -> summary.addDomains(
                        sum(domain.nodes().stream().mapToObj(nodes::get).toList())
                                .setPath(domain.path())
                                .setShortName(shortNames.of(domain.path()))
                                .setLevel(domain.level())));
        Map<WithheldCause, List<String>> withheld = new EnumMap<>(WithheldCause.class);
        for (NodeDevices node : nodes) {
            node.withheld()
                    .ifPresent(cause -> withheld.computeIfAbsent(cause, first -> new ArrayList<>())
                            .add(node.name()));
        }
        withheld.forEach(
                (cause, names) -> summary.addWithheldBuilder().setCause(cause).addAllNodes(names));
        return summary.build();
    }

    private DomainSummary.Builder sum(List<NodeDevices> members) {
        DomainSummary.Builder sum = DomainSummary.newBuilder();
        Set<String> reservations = new TreeSet<>();
        for (NodeDevices node : members) {
            node.addTo(sum);
            for (Window window : windowsOf(node.name())) {
                if (window.start() <= now && !window.preallocated()) {
                    reservations.add(window.name());
                }
            }
        }
        due.of(members.stream().map(NodeDevices::name).toList()).ifPresent(sum::setDue);
        return sum.addAllReservations(reservations).setLargestGang(largestGang(members));
    }

    private LargestGang largestGang(List<NodeDevices> members) {
        Size size = usualSize(members);
        Map<String, Long> charged = new TreeMap<>();
        int count = 0;
        long until = Long.MAX_VALUE;
        for (NodeDevices node : members) {
            if (node.fits(size) && tryCharge(node, size, charged)) {
                count++;
                for (Window window : windowsOf(node.name())) {
                    until = Math.min(until, window.start());
                }
            }
        }
        return LargestGang.newBuilder()
                .setNodes(count)
                .setDevicesPerNode(size.count())
                .setDeviceKind(size.count() == 0 ? "" : Quotas.name(size.kind()))
                .setUntilMillis(until == Long.MAX_VALUE ? 0 : until)
                .build();
    }

    /** Returns the size of most nodes with devices, so that one which has lost a device does not count as whole. */
    private static Size usualSize(List<NodeDevices> members) {
        Map<Size, Integer> counts = new TreeMap<>(Size.ORDER);
        members.forEach(node -> counts.merge(node.size(), 1, Integer::sum));
        counts.remove(Size.NONE);
        return counts.entrySet().stream()
                .max(Map.Entry.<Size, Integer>comparingByValue().thenComparing(Map.Entry.comparingByKey(Size.ORDER)))
                .map(Map.Entry::getKey)
                .orElse(Size.NONE);
    }

    /** Adds a task to what the gang takes of each power budget, unless that exceeds one. */
    private boolean tryCharge(NodeDevices node, Size size, Map<String, Long> charged) {
        if (!budgets.limits(Resources.getDefaultInstance())) {
            return true;
        }
        Map<String, Long> needs = budgets.needs(node.name(), node.claim(size), Resources.getDefaultInstance());
        boolean covered = needs.entrySet().stream()
                .allMatch(need ->
                        need.getValue() <= budgets.available(need.getKey()) - charged.getOrDefault(need.getKey(), 0L));
        if (covered) {
            needs.forEach((budget, watts) -> charged.merge(budget, watts, Long::sum));
        }
        return covered;
    }
}

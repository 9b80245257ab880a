package io.surestate.cli.node;

import io.surestate.api.HostRanges;
import io.surestate.api.Words;
import io.surestate.api.v1.DomainSummary;
import io.surestate.api.v1.LargestGang;
import io.surestate.api.v1.TopologySummary;
import io.surestate.api.v1.WithheldNodes;
import io.surestate.command.cluster.ShownDomains;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the summary of the topology domains. */
final class DomainTable {
    private DomainTable() {}

    static String show(TopologySummary summary) {
        ShownDomains shown = new ShownDomains(summary);
        List<String> headings = new ArrayList<>(List.of(
                "DOMAIN",
                "NODES",
                "DEVICES",
                "USED",
                "RESERVED",
                "OUT OF SERVICE",
                "FREE",
                "LARGEST GANG",
                "RESERVATIONS"));
        if (summary.getDomainsList().stream().anyMatch(DomainSummary::hasDue)) {
            headings.add("DUE FOR SERVICE");
        }
        Table table = new Table(headings.toArray(String[]::new));
        for (DomainSummary domain : summary.getDomainsList()) {
            table.row(cells(shown.names().in(domain.getPath()), domain, shown.due(domain.getPath()))
                    .limit(headings.size())
                    .toArray());
        }
        table.row(cells("total", summary.getTotal(), "").limit(headings.size()).toArray());
        String notes = summary.getWithheldList().stream().map(DomainTable::note).collect(Collectors.joining())
                + (summary.getOmittedDomains() == 0
                        ? ""
                        : "Not listed: " + Words.counted(summary.getOmittedDomains(), "domain") + "\n");
        return table + (notes.isEmpty() ? "" : "\n" + notes);
    }

    private static Stream<Object> cells(String name, DomainSummary domain, String due) {
        return Stream.of(
                name,
                domain.getNodes(),
                domain.getDevices(),
                domain.getUsed(),
                domain.getReserved(),
                domain.getOutOfService(),
                domain.getFree(),
                gang(domain.getLargestGang()),
                String.join(",", domain.getReservationsList()),
                due);
    }

    private static String gang(LargestGang gang) {
        if (gang.getNodes() == 0) {
            return "none";
        }
        return Words.counted(gang.getNodes(), "node")
                + (gang.getDevicesPerNode() == 0 ? "" : " x " + gang.getDevicesPerNode() + " " + gang.getDeviceKind())
                + (gang.getUntilMillis() == 0 ? "" : " until " + Ages.moment(gang.getUntilMillis()) + " UTC");
    }

    /** The queue's own reservations have no name, so their nodes are listed. */
    private static String note(WithheldNodes withheld) {
        String label = switch (withheld.getCause()) {
            case WITHHELD_CAUSE_OUT_OF_SERVICE -> "Out of service";
            case WITHHELD_CAUSE_PREALLOCATION -> "Reserved for recurring jobs";
            case WITHHELD_CAUSE_BACKFILL -> "Reserved for the first waiting job";
            default -> "";
        };
        return label.isEmpty() ? "" : label + ": " + HostRanges.of(withheld.getNodesList()) + "\n";
    }
}

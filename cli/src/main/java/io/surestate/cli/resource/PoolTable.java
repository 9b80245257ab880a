package io.surestate.cli.resource;

import io.surestate.api.NodePools;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodePoolStatus;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Table;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;

/** Node pools with their sizes, waste and cost. */
final class PoolTable {
    private static final double HOUR_MILLIS = 3_600_000;

    private PoolTable() {}

    static String of(List<NodePool> pools) {
        Table table = new Table(
                "NAME",
                "PROVIDER",
                "MIN",
                "MAX",
                "BUSY",
                "IDLE",
                "STARTING",
                "STOPPING",
                "OFF",
                "NODE-HOURS",
                "WASTE",
                "COST");
        StringBuilder errors = new StringBuilder();
        for (NodePool pool : pools) {
            NodePoolStatus status = pool.getStatus();
            boolean elastic = NodePools.isElastic(pool);
            long powered = status.getPoweredMillis();
            table.row(
                    pool.getName(),
                    elastic ? pool.getProvider() : "-",
                    elastic ? pool.getMinimum() : "-",
                    elastic ? pool.getMaximum() : "-",
                    status.getBusy(),
                    status.getIdle(),
                    status.getStarting(),
                    status.getStopping(),
                    status.getOff(),
                    powered == 0 ? "-" : String.format(Locale.ROOT, "%.1f", powered / HOUR_MILLIS),
                    powered == 0
                            ? "-"
                            : String.format(Locale.ROOT, "%.1f%%", 100.0 * status.getWastedMillis() / powered),
                    powered == 0
                            ? "-"
                            : NodePools.cost(pool)
                                    .setScale(2, RoundingMode.HALF_UP)
                                    .toPlainString());
            if (!status.getLastError().isEmpty()) {
                errors.append("Last error of %s, at %s: %s%s\n"
                        .formatted(
                                pool.getName(),
                                Ages.moment(status.getLastErrorMillis()),
                                status.getLastError(),
                                status.getBackoffUntilMillis() == 0 ? "" : " (backing off)"));
            }
        }
        return table + errors.toString();
    }
}

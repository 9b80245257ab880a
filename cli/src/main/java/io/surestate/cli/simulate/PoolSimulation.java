package io.surestate.cli.simulate;

import com.fasterxml.jackson.core.JsonGenerator;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.Words;
import io.surestate.api.limits.PoolLimits;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.input.Durations;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import io.surestate.sim.batch.Workload;
import io.surestate.sim.pool.PoolOutcome;
import io.surestate.sim.pool.PoolReplay;
import io.surestate.sim.pool.PoolSetting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the waste and waits of node pools with those of a machine that is always on. */
final class PoolSimulation {
    private static final String OPTION = "--pool";
    private static final int SETTINGS_MAX = 16;
    private static final Duration DAY = Duration.ofDays(1);

    private record Row(String name, PoolOutcome outcome, double addedWaitSeconds) {}

    private PoolSimulation() {}

    static void run(
            CliContext context,
            Printer printer,
            Workload workload,
            List<String> pools,
            int nodeProcessors,
            boolean gpus) {
        Ranges.problem(OPTION + " (times given)", pools.size(), 1, SETTINGS_MAX).ifPresent(problem -> {
            throw CliException.usage(problem);
        });

        PeriodicSimulation.checkSize(workload, OPTION, PoolLimits.NODES_PER_POOL_MAX);
        int nodes = PoolReplay.nodes(workload, nodeProcessors);
        List<PoolSetting> settings =
                pools.stream().map(text -> setting(text, nodes)).toList();
        List<Row> rows = new ArrayList<>();
        try (ProgressLine progress =
                ProgressLine.on(context, (pools.size() + 1L) * workload.log().size(), "jobs")) {
            PoolOutcome fixed = new PoolReplay(workload, nodeProcessors, gpus, Optional.empty(), progress::step).play();
            rows.add(new Row("always on", fixed, 0));
            for (int at = 0; at < settings.size(); at++) {
                PoolOutcome pooled = new PoolReplay(
                                workload, nodeProcessors, gpus, Optional.of(settings.get(at)), progress::step)
                        .play();
                rows.add(new Row(pools.get(at), pooled, pooled.meanWaitSeconds() - fixed.meanWaitSeconds()));
            }
        }
        printer.many(
                "pools",
                rows.stream()
                        .map(row -> new Resource(row.name(), (writer, json) -> fields(row, json)))
                        .toList(),
                () -> table(rows) + "  (" + Words.counted(nodes, "node")
                        + (nodes * nodeProcessors == workload.processors()
                                ? ""
                                : " with " + nodes * nodeProcessors + (gpus ? " GPUs" : " processors") + " instead of "
                                        + workload.processors())
                        + "; waste is powered time without a task; a shutdown takes " + PoolReplay.SHUTDOWN.toSeconds()
                        + " s)\n"
                        + workload.assumptions().stream()
                                .map(note -> "  (" + note + ")\n")
                                .collect(Collectors.joining())
                        + overtaking(rows));
    }

    private static String overtaking(List<Row> rows) {
        return rows.stream().anyMatch(row -> Math.round(row.addedWaitSeconds()) < 0)
                ? "  (an added wait below 0: jobs started in another order, as when a short job overtakes a long one"
                        + " whose nodes boot)\n"
                : "";
    }

    private static PoolSetting setting(String text, int nodes) {
        String[] parts = text.split(",", -1);
        Optional<PoolSetting> setting = parts.length == 2 || (parts.length == 3 && parts[2].matches("[0-9]{1,6}"))
                ? Optional.of(new PoolSetting(
                        Durations.of(OPTION, parts[0]),
                        Durations.of(OPTION, parts[1]),
                        parts.length == 3 ? Integer.parseInt(parts[2]) : 0))
                : Optional.empty();
        return setting.filter(valid -> valid.warmReserve() <= nodes
                        && Stream.of(valid.boot(), valid.idleTime())
                                .allMatch(time -> time.toSeconds() > 0 && time.compareTo(DAY) <= 0))
                .orElseThrow(() -> CliException.usage(Names.message(
                        OPTION,
                        text,
                        "a boot time and an idle time of 1s to 1d, and perhaps a warm reserve of at most " + nodes
                                + ", such as 5m,10m,2")));
    }

    private static void fields(Row row, JsonGenerator json) throws IOException {
        json.writeStringField("name", row.name());
        json.writeNumberField("nodeHours", row.outcome().nodeHours());
        json.writeNumberField("waste", row.outcome().waste());
        json.writeNumberField("unusedProcessors", row.outcome().unusedProcessors());
        json.writeNumberField("waitSeconds", row.outcome().meanWaitSeconds());
        json.writeNumberField("addedWaitSeconds", row.addedWaitSeconds());
        json.writeNumberField("nodeStarts", row.outcome().starts());
        json.writeNumberField("unusedNodeStarts", row.outcome().unusedStarts());
    }

    private static Table table(List<Row> rows) {
        Table table = new Table(
                "POOL", "NODE-HOURS", "WASTE", "UNUSED PROCS", "MEAN WAIT", "ADDED WAIT", "NODE STARTS", "RAN NO JOB");
        for (Row row : rows) {
            PoolOutcome outcome = row.outcome();
            table.row(
                    row.name(),
                    Math.round(outcome.nodeHours()),
                    String.format(Locale.ROOT, "%.1f%%", 100 * outcome.waste()),
                    String.format(Locale.ROOT, "%.1f%%", 100 * outcome.unusedProcessors()),
                    Math.round(outcome.meanWaitSeconds()) + " s",
                    Math.round(row.addedWaitSeconds()) + " s",
                    outcome.starts(),
                    outcome.starts() == 0
                            ? "-"
                            : String.format(Locale.ROOT, "%.1f%%", 100.0 * outcome.unusedStarts() / outcome.starts()));
        }
        return table;
    }
}

package io.surestate.cli.simulate;

import io.surestate.api.Words;
import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.LossStatement;
import io.surestate.command.CliException;
import io.surestate.command.output.LossTable;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import io.surestate.manifest.Quantity;
import io.surestate.sim.faults.FaultReplay;
import io.surestate.sim.faults.FaultTrace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the statement of losses of a fault trace, for several numbers of spares and checkpoint intervals. */
final class FaultSimulation {
    /** The others cannot arise in a replay. */
    private static final Map<LossCause, String> COLUMNS = new EnumMap<>(Map.of(
            LossCause.LOSS_CAUSE_WORK, "WORK",
            LossCause.LOSS_CAUSE_START_UP, "START-UP",
            LossCause.LOSS_CAUSE_STALL, "STALL",
            LossCause.LOSS_CAUSE_LOST_WORK, "LOST WORK",
            LossCause.LOSS_CAUSE_SPARE, "SPARE",
            LossCause.LOSS_CAUSE_DOWN, "DOWN",
            LossCause.LOSS_CAUSE_FREE_WHILE_WAITING, "WAITING"));

    private record Row(FaultReplay.Setting setting, FaultReplay.Outcome outcome) {}

    private FaultSimulation() {}

    static void run(Printer printer, Path file, FaultOptions options) {
        FaultTrace trace = TraceErrors.of(file, () -> FaultTrace.read(file));
        List<FaultReplay.Setting> settings = options.settings(trace.nodes().size());
        if ((double) settings.get(0).nodes() * settings.get(0).devicesPerNode() * trace.lengthMillis()
                > Long.MAX_VALUE / 1_000.0) {
            throw CliException.usage(
                    file + ": too long for so many devices (expected: at most 100 million device-days)");
        }
        List<Row> rows = settings.stream()
                .map(setting -> new Row(setting, FaultReplay.of(trace, setting)))
                .toList();
        printer.many(
                "replays",
                rows.stream().map(FaultSimulation::resource).toList(),
                () -> (rows.size() == 1 ? LossTable.of(rows.get(0).outcome().losses()) + "\n" : "")
                        + table(rows)
                        + assumptions(trace, settings.get(0)));
    }

    private static Resource resource(Row row) {
        String interval = Quantity.formatDuration(row.setting().interval());
        return new Resource(
                sizes(row.setting()).map(size -> size + "/").collect(Collectors.joining()) + interval,
                (writer, json) -> {
                    if (row.setting().racks().isPresent()) {
                        json.writeNumberField(
                                "sliceNodes", row.setting().racks().get().sliceNodes());
                        json.writeNumberField("spareRacks", row.setting().spareRacks());
                        json.writeNumberField("jobNodes", row.setting().gang());
                    }
                    json.writeNumberField("spares", row.setting().spares());
                    json.writeStringField("checkpointInterval", interval);
                    json.writeNumberField("effective", row.outcome().effective());
                    json.writeNumberField("restarts", row.outcome().restarts());
                    json.writeFieldName("losses");
                    writer.write(row.outcome().losses(), json);
                });
    }

    /** Returns the numbers in which the job differs between rows. */
    private static Stream<Integer> sizes(FaultReplay.Setting setting) {
        return setting.racks()
                .map(racks -> Stream.of(racks.sliceNodes(), setting.spareRacks(), setting.gang()))
                .orElseGet(() -> Stream.of(setting.spares()));
    }

    private static Table table(List<Row> rows) {
        List<String> header = new ArrayList<>(
                rows.get(0).setting().racks().isPresent()
                        ? List.of("SLICE", "SPARE RACKS", "JOB NODES")
                        : List.of("SPARES"));
        header.addAll(List.of("INTERVAL", "EFFECTIVE", "RESTARTS", "DEVICE-HOURS"));
        header.addAll(COLUMNS.values());
        Table table = new Table(header.toArray(String[]::new));
        for (Row row : rows) {
            LossStatement losses = row.outcome().losses();
            List<Object> cells = new ArrayList<>(sizes(row.setting()).toList());
            cells.add(Quantity.formatDuration(row.setting().interval()));
            cells.add(String.format(Locale.ROOT, "%.2f%%", 100 * row.outcome().effective()));
            cells.add(row.outcome().restarts());
            cells.add(Math.round(losses.getCapacityDeviceHours()));
            losses.getCausesList().stream()
                    .filter(loss -> COLUMNS.containsKey(loss.getCause()))
                    .forEach(loss -> cells.add(LossTable.share(loss.getDeviceHours(), losses)));
            table.row(cells.toArray());
        }
        return table;
    }

    private static String assumptions(FaultTrace trace, FaultReplay.Setting setting) {
        String job = setting.racks()
                .map(racks ->
                        Words.counted(setting.nodes() / racks.nodes(), "rack") + " of " + racks.nodes() + ", out of ")
                .orElse(setting.gang() + " of ");
        return "  (a job on " + job + Words.counted(setting.nodes(), "node") + ", of which "
                + trace.nodes().size() + (trace.nodes().size() == 1 ? " fails" : " fail") + ", for "
                + Math.round(trace.lengthMillis() / (double) Duration.ofDays(1).toMillis()) + " days; detection "
                + Quantity.formatDuration(setting.detection()) + ", restart "
                + Quantity.formatDuration(setting.restart())
                + ", pause for a checkpoint " + Quantity.formatDuration(setting.saving())
                + ", which counts as stall)\n";
    }
}

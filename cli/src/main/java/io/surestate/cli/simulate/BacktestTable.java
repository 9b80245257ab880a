package io.surestate.cli.simulate;

import com.fasterxml.jackson.core.JsonGenerator;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import io.surestate.scheduler.demand.Backtest;
import io.surestate.sim.demand.LogBacktest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Prints the errors of the demand forecast on a log. */
final class BacktestTable {
    private record Row(String of, Backtest.Errors errors) {}

    private BacktestTable() {}

    static void print(Printer printer, LogBacktest test) {
        List<Row> rows = Stream.concat(
                        test.ofCluster().stream().map(errors -> new Row("cluster", errors)),
                        test.ofUsers().stream().map(errors -> new Row("users", errors)))
                .toList();
        printer.many(
                "forecasts",
                rows.stream()
                        .map(row -> new Resource(row.of(), (writer, json) -> fields(row, json)))
                        .toList(),
                () -> table(rows)
                        + "  (mean pinball loss of p10, p50 and p90 in processors; users are the " + LogBacktest.USERS
                        + " largest)\n"
                        + (test.hasWaits() ? "" : "  (the log has no waiting times: jobs start when submitted)\n"));
    }

    private static void fields(Row row, JsonGenerator json) throws IOException {
        Backtest.Errors errors = row.errors();
        json.writeStringField("name", row.of());
        json.writeNumberField("horizonHours", errors.horizon());
        json.writeNumberField("samples", errors.samples());
        json.writeNumberField("loss", errors.loss(Backtest.Method.FORECAST));
        json.writeNumberField("asNowLoss", errors.loss(Backtest.Method.AS_NOW));
        json.writeNumberField("asLastWeekLoss", errors.loss(Backtest.Method.AS_LAST_WEEK));
        json.writeNumberField("asNowPointLoss", errors.loss(Backtest.Method.AS_NOW_POINT));
        json.writeNumberField("asLastWeekPointLoss", errors.loss(Backtest.Method.AS_LAST_WEEK_POINT));
        json.writeNumberField("belowP90", errors.coverage());
    }

    private static Table table(List<Row> rows) {
        Table table = new Table(
                "OF", "HORIZON", "FORECAST", "AS NOW", "AS LAST WEEK", "NOW (POINT)", "LAST WEEK (POINT)", "BELOW P90");
        for (Row row : rows) {
            List<Object> cells = new ArrayList<>(List.of(row.of(), row.errors().horizon() + "h"));
            for (Backtest.Method method : Backtest.Method.values()) {
                cells.add(String.format(Locale.ROOT, "%.3f", row.errors().loss(method)));
            }
            cells.add(String.format(Locale.ROOT, "%.1f%%", 100 * row.errors().coverage()));
            table.row(cells.toArray());
        }
        return table;
    }
}

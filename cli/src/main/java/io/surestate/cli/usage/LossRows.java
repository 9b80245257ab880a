package io.surestate.cli.usage;

import io.surestate.api.v1.Loss;
import io.surestate.api.v1.LossStatement;
import io.surestate.command.output.LossTable;
import io.surestate.command.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A statement of losses as rows: one for each cause, or for each of its jobs or nodes.
 *
 * @param headings of the columns before the device-hours
 */
record LossRows(List<String> headings, List<Row> rows) {
    record Row(List<String> names, double deviceHours) {}

    /** @param by job, node, or empty */
    static LossRows of(LossStatement statement, String by) {
        List<Row> rows = new ArrayList<>();
        for (Loss loss : statement.getCausesList()) {
            String cause = LossTable.name(loss.getCause());
            switch (by) {
                case "job" ->
                    loss.getJobsList()
                            .forEach(job -> rows.add(new Row(
                                    List.of(cause, job.getName(), job.getTenant(), job.getUid()),
                                    job.getDeviceHours())));
                case "node" ->
                    loss.getNodesList()
                            .forEach(node -> rows.add(new Row(List.of(cause, node.getName()), node.getDeviceHours())));
                default -> rows.add(new Row(List.of(cause), loss.getDeviceHours()));
            }
        }
        return new LossRows(
                switch (by) {
                    case "job" -> List.of("cause", "job", "tenant", "uid");
                    case "node" -> List.of("cause", "node");
                    default -> List.of("cause");
                },
                rows);
    }

    String table() {
        Table table = new Table(Stream.concat(
                        headings.stream().map(key -> key.toUpperCase(Locale.ROOT)), Stream.of("DEVICE-HOURS"))
                .toArray(String[]::new));
        rows.forEach(row -> table.row(Stream.concat(row.names().stream(), Stream.of(LossTable.hours(row.deviceHours())))
                .toArray()));
        return table.toString();
    }

    String csv() {
        return String.join(",", headings) + ",deviceHours\n"
                + rows.stream()
                        .map(row -> row.names().stream().map(Csv::text).collect(Collectors.joining(","))
                                + String.format(Locale.ROOT, ",%.6f\n", row.deviceHours()))
                        .collect(Collectors.joining());
    }
}

package io.surestate.slurm.migrate;

import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import io.surestate.manifest.hardware.HardwareSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Reads the output of {@code sacctmgr} or {@code sshare} with {@code -P} or {@code -p}. */
final class PipeTable {
    /**
     * Holds one row of a table.
     *
     * @param cells are keyed by their heading in lower case
     */
    record Row(String place, Map<String, String> cells) {
        String get(String heading) {
            return cells.getOrDefault(heading, "");
        }
    }

    private PipeTable() {}

    /**
     * Returns the rows of a table that must have the required columns.
     *
     * @param command is the one that prints the table, for messages
     */
    static List<Row> read(HardwareSource source, String command, String... required) {
        List<String> lines = source.text().lines().toList();
        List<String> headings = List.of();
        List<Row> rows = new ArrayList<>();
        for (int at = 0; at < lines.size(); at++) {
            String place = source.name() + ":" + (at + 1);
            List<String> cells =
                    Stream.of(lines.get(at).split("\\|", -1)).map(String::strip).toList();
            if (cells.stream().allMatch(String::isEmpty)) {
                continue;
            }
            if (headings.isEmpty()) {
                headings = cells.stream()
                        .map(cell -> cell.toLowerCase(Locale.ROOT))
                        .toList();
                if (!headings.containsAll(List.of(required))) {
                    throw Values.bad(place + ": heading", lines.get(at), "the output of " + command);
                }
            } else if (cells.size() != headings.size()) {
                throw Values.bad(place + ": line", lines.get(at), headings.size() + " values, as the heading has");
            } else {
                Map<String, String> byHeading = new LinkedHashMap<>();
                for (int column = 0; column < cells.size(); column++) {
                    byHeading.put(headings.get(column), cells.get(column));
                }
                rows.add(new Row(place, byHeading));
            }
        }
        if (headings.isEmpty()) {
            throw CliException.usage(source.name() + ": empty (expected: the output of " + command + ")");
        }
        return rows;
    }
}

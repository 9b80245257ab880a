package io.surestate.sim.external;

import io.surestate.api.v1.NodeReading;
import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceRow;
import io.surestate.sim.trace.TraceTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The readings that the nodes of a replay give to a user's scheduler.
 *
 * @param readings are in the order of their times
 */
public record TelemetryTrace(List<Timed> readings) {
    public static final TelemetryTrace NONE = new TelemetryTrace(List.of());

    private static final int READINGS_MAX = 2_000_000;
    private static final Pattern DECIMAL = Pattern.compile("[0-9]{0,12}[.]?[0-9]+([eE]-?[0-9])?");
    private static final List<String> FIGURES = List.of("temperature", "load", "power", "free_gbps");

    /** A reading, with its time in milliseconds on the replay's clock. */
    public record Timed(long millis, NodeReading reading) {}

    public TelemetryTrace {
        readings = List.copyOf(readings);
    }

    /**
     * Reads a table with the columns {@code time} and {@code node}, and any of the figures. An empty cell is 0.
     *
     * @throws io.surestate.sim.trace.TraceException the file is not such a table
     */
    public static TelemetryTrace read(Path file, TraceBounds bounds) throws IOException {
        List<Timed> readings = new ArrayList<>();
        try (TraceTable table = TraceTable.open(file, bounds, "time", "node", String.join("|", FIGURES))) {
            table.allowOnly(
                    Stream.concat(Stream.of("time", "node"), FIGURES.stream()).toList());
            for (Optional<TraceRow> next = table.next(); next.isPresent(); next = table.next()) {
                TraceRow row = next.get();
                if (readings.size() == READINGS_MAX) {
                    throw row.wrong("readings", "more", "at most " + READINGS_MAX);
                }
                readings.add(new Timed(Math.round(row.number("time") * 1_000), reading(row)));
            }
        }
        readings.sort(Comparator.comparingLong(Timed::millis));
        return new TelemetryTrace(readings);
    }

    private static NodeReading reading(TraceRow row) {
        return NodeReading.newBuilder()
                .setNode(row.name("node"))
                .setTemperatureCelsius((int) figure(row, "temperature", 200, "degrees Celsius", 1))
                .setLoadMilli((int) figure(row, "load", 1_000, "threads for each core", 1_000))
                .setPowerMilli((int) figure(row, "power", 200, "percent of the limit", 10))
                .setFreeBitsPerSecond(figure(row, "free_gbps", 1_000_000, "Gbit/s", 1_000_000_000))
                .build();
    }

    private static long figure(TraceRow row, String column, int max, String unit, long factor) {
        String text = row.text(column);
        double value = text.isEmpty() ? 0 : DECIMAL.matcher(text).matches() ? row.number(column) : Double.MAX_VALUE;
        if (value > max) {
            throw row.wrong(column, text, "a plain number, 0-" + max + " " + unit);
        }
        return Math.round(value * factor);
    }
}

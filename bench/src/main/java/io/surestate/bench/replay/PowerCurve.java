package io.surestate.bench.replay;

import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceRow;
import io.surestate.sim.trace.TraceTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The measured speed and draw of one workload on one GPU, by power cap. */
record PowerCurve(NavigableMap<Long, Point> points) {
    record Point(double secondsPerEpoch, double watts) {}

    /** Reads a summary of the Zeus project; only workloads that were measured at every cap. */
    static List<PowerCurve> read(Path file) throws IOException {
        Map<String, NavigableMap<Long, Point>> workloads = new TreeMap<>();
        try (TraceTable table =
                TraceTable.open(file, TraceBounds.ordinary(), "power_limit", "time_per_epoch", "average_power")) {
            for (Optional<TraceRow> next = table.next(); next.isPresent(); next = table.next()) {
                TraceRow row = next.get();
                workloads
                        .computeIfAbsent(
                                Stream.of("dataset", "network", "batch_size", "optimizer")
                                        .map(row::text)
                                        .toList()
                                        .toString(),
                                first -> new TreeMap<>())
                        .put(
                                row.whole("power_limit"),
                                new Point(row.number("time_per_epoch"), row.number("average_power")));
            }
        }
        int caps = workloads.values().stream()
                .mapToInt(Map::size)
                .max()
                .orElseThrow(() -> new BenchmarkFailed(file + ": no rows"));
        return workloads.values().stream()
                .filter(points -> points.size() == caps)
                .map(PowerCurve::new)
                .toList();
    }

    /** Relative to that without a cap. */
    double speed(long cap) {
        return points.lastEntry().getValue().secondsPerEpoch() / at(cap, Point::secondsPerEpoch);
    }

    double watts(long cap) {
        return at(cap, Point::watts);
    }

    private double at(long cap, ToDoubleFunction<Point> value) {
        Map.Entry<Long, Point> below = Objects.requireNonNull(points.floorEntry(cap));
        Map.Entry<Long, Point> above = Objects.requireNonNull(points.ceilingEntry(cap));
        double part = (double) (cap - below.getKey()) / Math.max(1, above.getKey() - below.getKey());
        return (1 - part) * value.applyAsDouble(below.getValue()) + part * value.applyAsDouble(above.getValue());
    }
}

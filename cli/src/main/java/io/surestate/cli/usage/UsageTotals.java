package io.surestate.cli.usage;

import com.fasterxml.jackson.core.JsonGenerator;
import io.surestate.api.v1.JobUsage;
import io.surestate.command.output.Table;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sums the usage of jobs by some of their names, and formats the sums with the most device-hours held first. Not thread-safe. */
final class UsageTotals {
    private static final double SECONDS_PER_HOUR = 3_600;
    private static final double JOULES_PER_KWH = 3_600_000;
    private static final List<Figure> FIGURES = List.of(
            new Figure("DEVICE-HOURS", "deviceHoursHeld", job -> job.getDeviceSecondsHeld() / SECONDS_PER_HOUR),
            new Figure("MEASURED", "deviceHoursMeasured", job -> job.getDeviceSecondsMeasured() / SECONDS_PER_HOUR),
            new Figure("USED", "deviceHoursUsed", job -> job.getDeviceSecondsUsed() / SECONDS_PER_HOUR),
            new Figure("CPU-HOURS", "cpuHours", job -> job.getCpuSeconds() / SECONDS_PER_HOUR),
            new Figure("KWH", "energyKwh", job -> job.getEnergyJoules() / JOULES_PER_KWH),
            new Figure("CPU-KWH", "cpuEnergyKwh", job -> job.getCpuEnergyJoules() / JOULES_PER_KWH));

    /** What one row is about. */
    enum Grouping {
        TENANT,
        USER,
        JOB
    }

    private record Figure(String heading, String key, ToDoubleFunction<JobUsage> value) {}

    private final Grouping by;
    private final Map<List<String>, double[]> sums = new LinkedHashMap<>();

    UsageTotals(Grouping by) {
        this.by = by;
    }

    private List<String> keys() {
        return switch (by) {
            case TENANT -> List.of("tenant");
            case USER -> List.of("user");
            case JOB -> List.of("job", "tenant", "user", "uid");
        };
    }

    void add(JobUsage job) {
        List<String> names = switch (by) {
            case TENANT -> List.of(job.getTenant());
            case USER -> List.of(job.getPrincipal());
            case JOB -> List.of(job.getName(), job.getTenant(), job.getPrincipal(), job.getUid());
        };
        double[] sum = sums.computeIfAbsent(names, first -> new double[FIGURES.size()]);
        Arrays.setAll(sum, i -> sum[i] + FIGURES.get(i).value().applyAsDouble(job));
    }

    private Stream<Map.Entry<List<String>, double[]>> rows() {
        return sums.entrySet().stream().sorted(Comparator.comparingDouble(row -> -row.getValue()[0]));
    }

    private static Stream<String> numbers(double[] figures, String format) {
        return Arrays.stream(figures).mapToObj(figure -> String.format(Locale.ROOT, format, figure));
    }

    String table() {
        Table table = new Table(Stream.concat(
                        keys().stream().map(key -> key.toUpperCase(Locale.ROOT)),
                        FIGURES.stream().map(Figure::heading))
                .toArray(String[]::new));
        rows().forEach(row -> table.row(Stream.concat(row.getKey().stream(), numbers(row.getValue(), "%.2f"))
                .toArray()));
        return table.toString();
    }

    String csv() {
        StringBuilder text =
                new StringBuilder(line(keys().stream(), FIGURES.stream().map(Figure::key)));
        rows().forEach(row -> text.append(line(row.getKey().stream().map(Csv::text), numbers(row.getValue(), "%.6f"))));
        return text.toString();
    }

    private static String line(Stream<String> names, Stream<String> figures) {
        return Stream.concat(names, figures).collect(Collectors.joining(",", "", "\n"));
    }

    void write(JsonGenerator out) throws IOException {
        out.writeArrayFieldStart("usage");
        for (Map.Entry<List<String>, double[]> row : rows().toList()) {
            out.writeStartObject();
            for (int i = 0; i < keys().size(); i++) {
                out.writeStringField(keys().get(i), row.getKey().get(i));
            }
            for (int i = 0; i < FIGURES.size(); i++) {
                out.writeNumberField(FIGURES.get(i).key(), row.getValue()[i]);
            }
            out.writeEndObject();
        }
        out.writeEndArray();
    }
}

package io.surestate.cli.usage;

import com.fasterxml.jackson.core.JsonGenerator;
import io.surestate.api.v1.JobUsage;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.UsageAmounts;
import io.surestate.api.v1.UsageKey;
import io.surestate.api.v1.UsageSum;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Sums the usage of jobs by some of their names, and formats the sums by month and with the most device-hours held first. Not thread-safe. */
final class UsageTotals {
    private static final double MILLI = 1_000;
    private static final double SECONDS_PER_HOUR = 3_600;
    private static final double JOULES_PER_KWH = 3_600_000;
    private static final List<Figure> FIGURES = List.of(
            new Figure("DEVICE-HOURS", "deviceHoursHeld", job -> job.getDeviceSecondsHeld() / SECONDS_PER_HOUR),
            new Figure("MEASURED", "deviceHoursMeasured", job -> job.getDeviceSecondsMeasured() / SECONDS_PER_HOUR),
            new Figure("USED", "deviceHoursUsed", job -> job.getDeviceSecondsUsed() / SECONDS_PER_HOUR),
            new Figure("CPU-HOURS", "cpuHours", job -> job.getCpuSeconds() / SECONDS_PER_HOUR),
            new Figure("KWH", "energyKwh", job -> job.getEnergyJoules() / JOULES_PER_KWH),
            new Figure("CPU-KWH", "cpuEnergyKwh", job -> job.getCpuEnergyJoules() / JOULES_PER_KWH),
            new Figure("CPU-HOURS-HELD", "cpuHoursHeld", job -> job.getCpuSecondsHeld() / SECONDS_PER_HOUR));

    private record Figure(String heading, String key, ToDoubleFunction<JobUsage> value) {}

    private final List<String> keys;
    private final Map<List<String>, double[]> sums = new LinkedHashMap<>();
    private List<Figure> figures = FIGURES;

    UsageTotals(List<String> keys) {
        this.keys = keys;
    }

    void add(JobUsage job) {
        // A server that names no owner does not count the cores that were held either.
        if (job.getOwner().isEmpty()) {
            figures = FIGURES.subList(0, FIGURES.size() - 1);
        }
        String user = job.getOwner().isEmpty() ? job.getPrincipal() : job.getOwner();
        add(keys.stream().map(key -> name(job, user, key)).toList(), job);
    }

    private static String name(JobUsage job, String user, String key) {
        return switch (key) {
            case "job" -> job.getName();
            case "uid" -> job.getUid();
            case "tenant" -> job.getTenant();
            case "user" -> user;
            case "service" -> job.getService();
            default ->
                job.getLabelsList().stream()
                        .filter(label -> key.equals(UsageKeys.LABEL + label.getKey()))
                        .map(Label::getValue)
                        .findFirst()
                        .orElse("");
        };
    }

    void add(UsageSum sum) {
        UsageAmounts amounts = sum.getAmounts();
        add(
                names(sum.getKey()),
                JobUsage.newBuilder()
                        .setDeviceSecondsHeld(amounts.getDeviceMillisHeld() / MILLI)
                        .setDeviceSecondsMeasured(amounts.getDeviceMillisMeasured() / MILLI)
                        .setDeviceSecondsUsed(amounts.getDeviceMillisUsed() / MILLI)
                        .setCpuSecondsHeld(amounts.getCpuMillisHeld() / MILLI)
                        .setCpuSeconds(amounts.getCpuMillisUsed() / MILLI)
                        .setEnergyJoules((double) amounts.getEnergyJoules())
                        .setCpuEnergyJoules((double) amounts.getCpuEnergyJoules())
                        .build());
    }

    private List<String> names(UsageKey key) {
        return keys.stream()
                .map(column -> switch (column) {
                    case "tenant" -> key.getTenant();
                    case "user" -> key.getUser();
                    case "class" -> key.getJobClass();
                    case "model" -> key.getModel();
                    case "month" -> key.getMonth();
                    default -> throw new IllegalStateException("no sums by " + column);
                })
                .toList();
    }

    private void add(List<String> names, JobUsage usage) {
        double[] sum = sums.computeIfAbsent(names, first -> new double[FIGURES.size()]);
        Arrays.setAll(sum, i -> sum[i] + FIGURES.get(i).value().applyAsDouble(usage));
    }

    private Stream<Map.Entry<List<String>, double[]>> rows() {
        int month = keys.indexOf("month");
        return sums.entrySet().stream()
                .sorted(Comparator.<Map.Entry<List<String>, double[]>, String>comparing(
                                row -> month < 0 ? "" : row.getKey().get(month))
                        .thenComparingDouble(row -> -row.getValue()[0])
                        .thenComparingDouble(row -> -row.getValue()[FIGURES.size() - 1]));
    }

    private Stream<String> numbers(double[] values, String format) {
        return Arrays.stream(values, 0, figures.size()).mapToObj(figure -> String.format(Locale.ROOT, format, figure));
    }

    String table() {
        Table table = new Table(Stream.concat(
                        keys.stream().map(key -> key.toUpperCase(Locale.ROOT)),
                        figures.stream().map(Figure::heading))
                .toArray(String[]::new));
        rows().forEach(row -> table.row(Stream.concat(
                        row.getKey().stream().map(name -> name.isEmpty() ? "-" : name), numbers(row.getValue(), "%.2f"))
                .toArray()));
        return table.toString();
    }

    /** Programs read columns by their position and number, so the last figure is a choice. */
    String csv(boolean allColumns) {
        int columns = allColumns ? figures.size() : FIGURES.size() - 1;
        StringBuilder text = new StringBuilder(
                line(keys.stream(), figures.stream().limit(columns).map(Figure::key)));
        rows().forEach(row -> text.append(
                line(csvNames(row.getKey()), numbers(row.getValue(), "%.6f").limit(columns))));
        return text.toString();
    }

    /** A month is no user's text, and so needs no protection. */
    private Stream<String> csvNames(List<String> names) {
        int month = keys.indexOf("month");
        return IntStream.range(0, names.size()).mapToObj(i -> i == month ? names.get(i) : Csv.text(names.get(i)));
    }

    private static String line(Stream<String> names, Stream<String> figures) {
        return Stream.concat(names, figures).collect(Collectors.joining(",", "", "\n"));
    }

    void write(JsonGenerator out) throws IOException {
        out.writeArrayFieldStart("usage");
        for (Map.Entry<List<String>, double[]> row : rows().toList()) {
            out.writeStartObject();
            for (int i = 0; i < keys.size(); i++) {
                out.writeStringField(keys.get(i), row.getKey().get(i));
            }
            for (int i = 0; i < figures.size(); i++) {
                out.writeNumberField(figures.get(i).key(), row.getValue()[i]);
            }
            out.writeEndObject();
        }
        out.writeEndArray();
    }
}

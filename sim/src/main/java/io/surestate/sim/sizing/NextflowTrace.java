package io.surestate.sim.sizing;

import io.surestate.api.limits.JobLimits;
import io.surestate.scheduler.sizing.SizeSample;
import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceException;
import io.surestate.sim.trace.TraceRow;
import io.surestate.sim.trace.TraceTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The tasks in a trace file of Nextflow, with raw or human-readable amounts.
 *
 * @param processes the measured tasks of each process that has enough of them to learn from
 * @param skipped the other rows
 */
public record NextflowTrace(Map<String, List<SizeSample>> processes, int skipped) {
    /** As in the published comparisons of sizing methods. */
    public static final int TASKS_MIN = 34;

    private static final String NUMBER = "(\\d{1,16}(?:[.,]\\d{1,9})?)";
    private static final Pattern GROUPED = Pattern.compile("(?<![\\d.,])[1-9]\\d{0,2}(?:,\\d{3}){1,5}(?![\\d,])");
    private static final Pattern BYTES = Pattern.compile(NUMBER + " ?(?:([KMGT])i?)?B?", Pattern.CASE_INSENSITIVE);
    private static final Pattern TIME = Pattern.compile("\\G" + NUMBER + " ?(ms|s|m|h|d|$) ?");
    private static final Map<String, Long> MILLIS =
            Map.of("", 1L, "ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

    /** Throws a {@link TraceException} if a row is malformed, or no process has enough tasks. */
    public static NextflowTrace read(Path file, TraceBounds bounds) throws IOException {
        Map<String, List<SizeSample>> processes = new TreeMap<>();
        int rows = 0;
        try (TraceTable table = TraceTable.open(file, bounds, "process", "memory", "peak_rss", "realtime")) {
            for (Optional<TraceRow> next = table.next(); next.isPresent(); next = table.next(), rows++) {
                TraceRow row = next.get();
                SizeSample task = SizeSample.ofMemory(bytes(row, "peak_rss"), bytes(row, "memory"), millis(row));
                if (task.memoryBytes() > 0 && task.requestedBytes() > 0 && task.millis() > 0) {
                    processes
                            .computeIfAbsent(row.name("process"), name -> new ArrayList<>())
                            .add(task);
                }
            }
        }
        processes.values().removeIf(tasks -> tasks.size() < TASKS_MIN);
        if (processes.isEmpty()) {
            throw new TraceException(file + ": " + rows + " tasks (expected: a process with at least " + TASKS_MIN
                    + " tasks that have memory, peak_rss and realtime)");
        }
        return new NextflowTrace(
                processes,
                rows - processes.values().stream().mapToInt(List::size).sum());
    }

    private static long bytes(TraceRow row, String column) {
        String text = row.text(column);
        if (isAbsent(text)) {
            return 0;
        }
        Matcher parts = BYTES.matcher(ungrouped(text));
        if (parts.matches()) {
            int power =
                    parts.group(2) == null ? 0 : "KMGT".indexOf(parts.group(2).toUpperCase(Locale.ROOT)) + 1;
            double bytes = Math.scalb(number(parts.group(1)), 10 * power);
            if (bytes <= JobLimits.MEMORY_BYTES_MAX
                    && (power > 0 || parts.group(1).matches("\\d+([.,]0)?"))) {
                return (long) bytes;
            }
        }
        throw row.wrong(column, text, "whole bytes or a size such as 1.5 GB, up to 1024 TB");
    }

    private static long millis(TraceRow row) {
        String text = row.text("realtime");
        if (isAbsent(text)) {
            return 0;
        }
        String plain = ungrouped(text);
        Matcher part = TIME.matcher(plain);
        double millis = 0;
        int end = 0;
        while (part.find()) {
            millis += number(part.group(1)) * MILLIS.getOrDefault(part.group(2), 1L);
            end = part.end();
        }
        if (end < plain.length()) {
            throw row.wrong("realtime", text, "milliseconds or a duration such as 1h 2m 3s");
        }
        // Nextflow writes 0ms for a task that was faster than its clock.
        return Math.max(1, (long) millis);
    }

    /** A comma before three digits separates thousands, since Nextflow writes fewer decimals. */
    private static String ungrouped(String text) {
        return GROUPED.matcher(text).replaceAll(number -> number.group().replace(",", ""));
    }

    private static boolean isAbsent(String text) {
        return text.isEmpty() || text.equals("-");
    }

    private static double number(String text) {
        return Double.parseDouble(text.replace(',', '.'));
    }
}

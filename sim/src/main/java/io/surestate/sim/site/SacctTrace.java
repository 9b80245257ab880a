package io.surestate.sim.site;

import io.surestate.api.limits.JobLimits;
import io.surestate.manifest.TresAmount;
import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceException;
import io.surestate.sim.trace.TraceRow;
import io.surestate.sim.trace.TraceTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Holds the jobs in the output of {@code sacct -P}.
 *
 * @param jobs those that started, in the order in which they became eligible
 * @param neverStarted how many others there are
 */
public record SacctTrace(List<RecordedJob> jobs, int neverStarted) {
    private static final Pattern LIMIT = Pattern.compile("(?:([0-9]{1,4})-)?(?:([0-9]{1,2}):)?([0-9]{1,2}):([0-9]{2})");
    private static final String NO_TIME = "(?i)|none|unknown";

    /** Steps are skipped. A job that had not ended runs until the last time in the file. */
    public static SacctTrace read(Path file, TraceBounds bounds) throws IOException {
        List<RecordedJob> jobs = new ArrayList<>();
        int neverStarted = 0;
        try (TraceTable table = TraceTable.open(
                file, bounds, "jobid", "user", "account", "partition", "submit", "start", "end", "alloctres")) {
            for (Optional<TraceRow> row = table.next(); row.isPresent(); row = table.next()) {
                if (row.get().text("jobid").contains(".")) {
                    continue;
                }
                if (row.get().text("start").matches(NO_TIME)
                        || row.get().text("alloctres").isEmpty()) {
                    neverStarted++;
                } else {
                    jobs.add(job(row.get()));
                }
            }
        }
        if (jobs.isEmpty()) {
            throw new TraceException(file + ": no job that has started (expected: at least one)");
        }
        long last = jobs.stream()
                .mapToLong(job -> job.start() + Math.max(0, job.run()))
                .max()
                .orElseThrow();
        return new SacctTrace(
                jobs.stream()
                        .map(job -> job.run() >= 0 ? job : job.runningUntil(last))
                        .sorted(Comparator.comparingLong(RecordedJob::eligible))
                        .toList(),
                neverStarted);
    }

    private static RecordedJob job(TraceRow row) {
        long start = time(row, "start");
        long eligible = row.text("eligible").matches(NO_TIME) ? time(row, "submit") : time(row, "eligible");
        Map<String, String> tres = new HashMap<>();
        for (String item : row.text("alloctres").split(",", -1)) {
            String[] parts = item.split("=", 2);
            tres.put(parts[0], parts[parts.length - 1]);
        }
        long nodes = amount(row, tres, "node");
        if (nodes < 1 || nodes > JobLimits.TASKS_PER_GROUP_MAX || amount(row, tres, "cpu") < 1) {
            throw row.wrong("alloctres", row.text("alloctres"), "cpu and node, such as cpu=8,mem=32G,node=1");
        }
        return new RecordedJob(
                row.name("user"),
                row.text("account"),
                row.name("partition"),
                row.text("qos"),
                Math.min(start, eligible),
                start,
                row.text("end").matches(NO_TIME) ? -1 : Math.max(0, time(row, "end") - start),
                timeLimit(row),
                (int) nodes,
                amount(row, tres, "cpu"),
                amount(row, tres, "mem"),
                amount(row, tres, "gres/gpu"));
    }

    private static long time(TraceRow row, String column) {
        String text = row.text(column);
        try {
            long seconds = text.matches("[0-9]{1,10}")
                    ? Long.parseLong(text)
                    : LocalDateTime.parse(text.replace(' ', 'T')).toEpochSecond(ZoneOffset.UTC);
            if (seconds > 0 && seconds < 10_000_000_000L) {
                return seconds * 1_000;
            }
        } catch (DateTimeParseException malformed) {
            // The statement below reports it.
        }
        throw row.wrong(column, text, "a time such as 2027-01-04T09:30:00");
    }

    private static long timeLimit(TraceRow row) {
        String text = row.text("timelimit");
        if (text.matches("(?i)|unlimited|partition_limit|invalid")) {
            return 0;
        }
        Matcher limit = LIMIT.matcher(text);
        if (!limit.matches()) {
            throw row.wrong("timelimit", text, "[DAYS-]HH:MM:SS");
        }
        long[] seconds = {86_400, 3_600, 60, 1};
        return 1_000
                * IntStream.range(0, seconds.length)
                        .mapToLong(at ->
                                seconds[at] * Long.parseLong(Objects.requireNonNullElse(limit.group(at + 1), "0")))
                        .sum();
    }

    private static long amount(TraceRow row, Map<String, String> tres, String name) {
        return (long) TresAmount.allocated(name, tres.getOrDefault(name, "0"))
                .orElseThrow(
                        () -> row.wrong("alloctres", row.text("alloctres"), "amounts such as cpu=8,mem=32G,node=1"));
    }
}

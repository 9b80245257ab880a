package io.surestate.sim.site;

import io.surestate.api.limits.JobLimits;
import io.surestate.manifest.TresAmount;
import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceException;
import io.surestate.sim.trace.TraceRow;
import io.surestate.sim.trace.TraceTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads the output of {@code sacct -P}. Single use. */
final class SacctReader {

    private static final Pattern LIMIT = Pattern.compile("(?:([0-9]{1,4})-)?(?:([0-9]{1,2}):)?([0-9]{1,2}):([0-9]{2})");
    private static final Pattern NO_LIMIT = Pattern.compile("(?i)|unlimited|partition_limit|invalid");
    private static final Pattern NO_TIME = Pattern.compile("(?i)|none|unknown");
    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,10}");

    private final List<RecordedJob> jobs = new ArrayList<>();
    private final Map<RecordedJob.Owner, RecordedJob.Owner> owners = new HashMap<>();
    private final Map<RecordedJob.Request, RecordedJob.Request> requests = new HashMap<>();
    private Optional<TraceException> firstSkipped = Optional.empty();
    private int skipped;
    private int leftOut;
    private int steps;

    SacctTrace read(Path file, TraceBounds bounds) throws IOException {
        try (TraceTable table = TraceTable.open(
                file, bounds, "jobid", "user", "account", "partition", "submit", "start", "end", "alloctres")) {
            // Users write these, and sacct escapes neither the separator nor a line break in them.
            boolean hasText =
                    Stream.of("jobname", "comment", "workdir", "submitline").anyMatch(table::has);
            Consumer<TraceException> skip = hasText ? this::skip : TraceTable.STRICT;
            for (Optional<TraceRow> row = table.next(skip); row.isPresent(); row = table.next(skip)) {
                try {
                    add(row.get());
                } catch (TraceException wrong) {
                    skip.accept(wrong);
                }
            }
        }
        long last = jobs.stream()
                .filter(RecordedJob::started)
                .mapToLong(job -> job.start() + Math.max(0, job.run()))
                .max()
                .orElseThrow(() -> firstSkipped.orElseGet(() -> new TraceException(file
                        + (steps > 0 && jobs.isEmpty() && leftOut == 0
                                ? ": every JobID has a dot, as that of a step does (expected: jobs, such as 101; a spreadsheet may have made 101.0 of that)"
                                : ": no job that has started (expected: at least one)"))));
        return new SacctTrace(
                Recording.completed(jobs, last), leftOut, firstSkipped.map(TraceException::getMessage), skipped);
    }

    private void skip(TraceException cause) {
        firstSkipped = firstSkipped.or(() -> Optional.of(cause));
        skipped++;
    }

    private void add(TraceRow row) {
        if (row.text("jobid").contains(".")) {
            steps++;
            return;
        }
        if (has(row, "start") && !row.text("alloctres").isEmpty()) {
            long start = time(row, "start");
            long eligible = time(row, has(row, "eligible") ? "eligible" : "submit");
            long run = has(row, "end") ? Math.max(0, time(row, "end") - start) : Recording.UNFINISHED;
            jobs.add(new RecordedJob(
                    row.text("jobid"),
                    owner(row),
                    Math.min(start, eligible),
                    start,
                    run,
                    0,
                    request(row, "alloctres")));
        } else if (has(row, "eligible") && row.text("reqtres").contains("node=")) {
            long withdrawn = has(row, "end") ? time(row, "end") : 0;
            jobs.add(new RecordedJob(
                    row.text("jobid"), owner(row), time(row, "eligible"), 0, 0, withdrawn, request(row, "reqtres")));
        } else {
            leftOut++;
        }
    }

    private static boolean has(TraceRow row, String time) {
        return !NO_TIME.matcher(row.text(time)).matches();
    }

    private RecordedJob.Owner owner(TraceRow row) {
        return owners.computeIfAbsent(
                new RecordedJob.Owner(row.name("user"), row.text("account"), row.name("partition"), row.text("qos")),
                first -> first);
    }

    private RecordedJob.Request request(TraceRow row, String column) {
        Map<String, String> tres = new HashMap<>();
        for (String item : row.text(column).split(",", -1)) {
            String[] parts = item.split("=", 2);
            tres.put(parts[0], parts[parts.length - 1]);
        }
        long nodes = amount(row, column, tres, "node");
        long cpus = amount(row, column, tres, "cpu");
        if (nodes < 1 || nodes > JobLimits.TASKS_PER_GROUP_MAX || cpus < 1) {
            throw row.wrong(column, row.text(column), "cpu and node, such as cpu=8,mem=32G,node=1");
        }
        // A site may account for the GPUs of each type, and not for all together.
        long gpus = Math.max(
                amount(row, column, tres, "gres/gpu"),
                tres.keySet().stream()
                        .filter(name -> name.startsWith("gres/gpu:"))
                        .mapToLong(name -> amount(row, column, tres, name))
                        .sum());
        return requests.computeIfAbsent(
                new RecordedJob.Request(
                        timeLimit(row),
                        (int) nodes,
                        cpus,
                        amount(row, column, tres, "mem"),
                        gpus,
                        false,
                        false,
                        Optional.empty()),
                first -> first);
    }

    private static long time(TraceRow row, String column) {
        String text = row.text(column);
        try {
            long seconds = SECONDS.matcher(text).matches()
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
        if (text.isEmpty() && row.text("timelimitraw").matches("[0-9]{1,8}")) {
            return Duration.ofMinutes(row.whole("timelimitraw")).toMillis();
        }
        if (NO_LIMIT.matcher(text).matches()) {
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

    private static long amount(TraceRow row, String column, Map<String, String> tres, String name) {
        return (long) TresAmount.allocated(name, tres.getOrDefault(name, "0"))
                .orElseThrow(() -> row.wrong(column, row.text(column), "amounts such as cpu=8,mem=32G,node=1"));
    }
}

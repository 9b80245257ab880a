package io.surestate.cli.simulate;

import com.fasterxml.jackson.core.JsonGenerator;
import io.surestate.api.Names;
import io.surestate.api.Words;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.input.Durations;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import io.surestate.sim.batch.JobLog;
import io.surestate.sim.batch.SwfLogs;
import io.surestate.sim.batch.Workload;
import io.surestate.sim.demand.PeriodicOutcome;
import io.surestate.sim.demand.PeriodicReplay;
import io.surestate.sim.demand.PeriodicTenant;
import io.surestate.sim.trace.TraceBounds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Compares the start delays of a periodic tenant with and without pre-allocation and preemption. */
final class PeriodicSimulation {
    private static final String OPTION = "--periodic";
    private static final long SECOND_MILLIS = 1_000;
    private static final double HOUR_SECONDS = 3_600;
    private static final long PERIOD_SECONDS_MIN = 60;
    private static final long PERIOD_SECONDS_MAX = 7 * 86_400;
    /** Pre-allocation begins after five. */
    private static final int RUNS_MIN = 6;
    /** Twenty years. */
    static final long LOG_SECONDS_MAX = 631_152_000;

    private static final List<PeriodicReplay.Setting> SETTINGS = List.of(
            new PeriodicReplay.Setting(false, false),
            new PeriodicReplay.Setting(false, true),
            new PeriodicReplay.Setting(true, false),
            new PeriodicReplay.Setting(true, true));

    private record Row(PeriodicReplay.Setting setting, PeriodicOutcome outcome) {
        String name() {
            if (setting.preemption()) {
                return setting.preallocation() ? "both" : "preemption";
            }
            return setting.preallocation() ? "pre-allocation" : "queue";
        }
    }

    private PeriodicSimulation() {}

    static void run(CliContext context, Printer printer, TraceFile trace, String text) {
        PeriodicTenant tenant = tenant(text);
        Workload workload = TraceErrors.of(
                trace.file(), () -> SwfLogs.whole(trace.file(), OptionalInt.empty(), TraceBounds.ordinary()));
        check(workload, tenant, text);
        List<Row> rows = new ArrayList<>();
        try (ProgressLine progress =
                ProgressLine.on(context, (long) SETTINGS.size() * workload.log().size(), "jobs")) {
            SETTINGS.forEach(setting ->
                    rows.add(new Row(setting, new PeriodicReplay(workload, tenant, setting, progress::step).play())));
        }
        printer.many(
                "settings",
                rows.stream()
                        .map(row -> new Resource(row.name(), (writer, json) -> fields(row, json)))
                        .toList(),
                () -> table(rows)
                        + "  (the spread is the standard deviation; preempted jobs stop at once and start over)\n");
    }

    private static PeriodicTenant tenant(String text) {
        String[] parts = text.split(",", -1);
        Optional<PeriodicTenant> tenant = parts.length == 3 && parts[0].matches("[1-9][0-9]{0,8}")
                ? Optional.of(new PeriodicTenant(Integer.parseInt(parts[0]), seconds(parts[1]), seconds(parts[2])))
                : Optional.empty();
        return tenant.filter(valid -> valid.run() > 0
                        && valid.run() < valid.period()
                        && valid.period() >= PERIOD_SECONDS_MIN
                        && valid.period() <= PERIOD_SECONDS_MAX)
                .orElseThrow(() -> CliException.usage(Names.message(
                        OPTION, text, "processors, a run time and a longer period of 1m to 7d, such as 16,1h,1d")));
    }

    private static long seconds(String duration) {
        return Durations.of(OPTION, duration).toSeconds();
    }

    /** Refuses a log that is too large for a replay on the state machine. */
    static void checkSize(Workload workload, String option, int processorsMax) {
        JobLog log = workload.log();
        long span = log.submit(log.size() - 1) - log.submit(0);
        long longest =
                IntStream.range(0, log.size()).mapToLong(log::requested).max().orElse(0);
        if (workload.processors() > processorsMax || Math.max(span, longest) > LOG_SECONDS_MAX) {
            throw CliException.usage("--workload: too large for " + option + " (expected: at most " + processorsMax
                    + " processors and 20 years; it has " + workload.processors() + " processors and "
                    + TimeUnit.SECONDS.toDays(Math.max(span, longest)) + " days)");
        }
    }

    private static void check(Workload workload, PeriodicTenant tenant, String text) {
        checkSize(workload, OPTION, PeriodicReplay.PROCESSORS_MAX);
        JobLog log = workload.log();
        long span = log.submit(log.size() - 1) - log.submit(0);
        if (tenant.processors() > workload.processors() || span / tenant.period() > PeriodicReplay.RUNS_MAX) {
            throw CliException.usage(Names.message(
                    OPTION,
                    text,
                    "at most " + workload.processors() + " processors and " + PeriodicReplay.RUNS_MAX + " runs"));
        }
        if (tenant.runs(span) < RUNS_MIN) {
            throw CliException.usage("--workload: too short for " + OPTION + ", with "
                    + Words.counted(tenant.runs(span), "run") + " (expected: at least " + RUNS_MIN
                    + "; give a longer log or a shorter period)");
        }
    }

    private static void fields(Row row, JsonGenerator json) throws IOException {
        json.writeStringField("name", row.name());
        delays("periodic", row.outcome().periodic(), json);
        delays("others", row.outcome().others(), json);
        json.writeNumberField("othersBoundedSlowdown", row.outcome().othersSlowdown());
        json.writeNumberField("preemptions", row.outcome().preemptions());
        json.writeNumberField("lostProcessorSeconds", row.outcome().lostProcessorSeconds());
    }

    private static void delays(String name, PeriodicOutcome.Delays delays, JsonGenerator json) throws IOException {
        json.writeObjectFieldStart(name);
        json.writeNumberField("jobs", delays.jobs());
        json.writeNumberField("waitSeconds", delays.mean());
        json.writeNumberField("spreadSeconds", delays.standardDeviation());
        json.writeNumberField("p95WaitSeconds", delays.p95());
        json.writeNumberField("maxWaitSeconds", delays.max());
        json.writeEndObject();
    }

    private static Table table(List<Row> rows) {
        Table table = new Table(
                "BY",
                "RUNS",
                "WAIT",
                "SPREAD",
                "P95",
                "LONGEST",
                "OTHERS' WAIT",
                "LONGEST",
                "SLOWDOWN",
                "PREEMPTED",
                "LOST PROC-HOURS");
        for (Row row : rows) {
            PeriodicOutcome outcome = row.outcome();
            table.row(
                    row.name(),
                    outcome.periodic().jobs(),
                    length(outcome.periodic().mean()),
                    length(outcome.periodic().standardDeviation()),
                    length(outcome.periodic().p95()),
                    length(outcome.periodic().max()),
                    length(outcome.others().mean()),
                    length(outcome.others().max()),
                    String.format(Locale.ROOT, "%.1f", outcome.othersSlowdown()),
                    outcome.preemptions(),
                    Math.round(outcome.lostProcessorSeconds() / HOUR_SECONDS));
        }
        return table;
    }

    private static String length(double seconds) {
        return Ages.length((long) (seconds * SECOND_MILLIS));
    }
}

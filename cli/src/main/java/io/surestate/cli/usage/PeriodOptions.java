package io.surestate.cli.usage;

import io.surestate.command.CliException;
import io.surestate.command.input.Durations;
import io.surestate.command.input.Times;
import io.surestate.command.input.Values;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Holds the options that choose the period of a report. */
final class PeriodOptions {
    private static final String DEFAULT = "30d";

    @Option(names = "--since", paramLabel = "DURATION", description = "Count this much time before now. Default: 30d.")
    private Optional<String> since = Optional.empty();

    @Option(
            names = "--month",
            paramLabel = "MONTH",
            description = "Count a calendar month: such as 2027-03, this or last.")
    private Optional<String> month = Optional.empty();

    @Option(
            names = "--start",
            paramLabel = "TIME",
            description = "Count from this time on, such as 2027-01-01 or 2027-01-01T08:00.")
    private Optional<String> start = Optional.empty();

    @Option(
            names = "--end",
            paramLabel = "TIME",
            description = "With --start, count until just before this time. Default: now.")
    private Optional<String> end = Optional.empty();

    @Option(
            names = "--time-zone",
            paramLabel = "ZONE",
            description = "Time zone of days and months, such as Europe/Berlin. Default: that of this host.")
    private Optional<String> zone = Optional.empty();

    /**
     * Describes a period, which includes its start but not its end.
     *
     * @param endsNow says that it reaches the present, which has moved on by the time that a server reads it
     * @param option is the option that has set its length, and the text is its value
     */
    record Period(long startMillis, long endMillis, boolean endsNow, ZoneId zone, String option, String text) {}

    /** Returns the period, which ends no later than now. */
    Period resolve(long nowMillis, ZoneId usual) {
        if (Stream.of(since, month, start).filter(Optional::isPresent).count() > 1) {
            throw CliException.usage("period: given twice (expected: one of --since, --month and --start)");
        }
        if (end.isPresent() && start.isEmpty()) {
            throw CliException.usage(
                    "--end: without --start (expected: --start and --end, without --month or --since)");
        }
        ZonedDateTime now = Instant.ofEpochMilli(nowMillis)
                .atZone(zone.map(PeriodOptions::zone).orElse(usual));
        if (month.isPresent()) {
            LocalDate first = month(month.get(), YearMonth.from(now)).atDay(1);
            return checked(
                    millis(first, now.getZone()),
                    millis(first.plusMonths(1), now.getZone()),
                    now,
                    "--month",
                    month.get());
        }
        if (start.isPresent()) {
            long until = end.map(text -> Times.pastMillis("--end", text, now)).orElse(nowMillis);
            return checked(Times.pastMillis("--start", start.get(), now), until, now, "--start", start.get());
        }
        String length = since.orElse(DEFAULT);
        return new Period(
                Math.max(0, nowMillis - Durations.of("--since", length).toMillis()),
                nowMillis,
                true,
                now.getZone(),
                "--since",
                length);
    }

    private static Period checked(long startMillis, long endMillis, ZonedDateTime now, String option, String text) {
        long until = Math.min(endMillis, now.toInstant().toEpochMilli());
        if (startMillis >= now.toInstant().toEpochMilli()) {
            throw Values.bad(option, text, "a period that has begun");
        }
        if (startMillis >= until || until <= 1) {
            throw Values.bad(option, text, until <= 1 ? "a period after 1970" : "a time before --end");
        }
        // To the API, a start of 0 means that none is given.
        return new Period(
                Math.max(1, startMillis), until, until == now.toInstant().toEpochMilli(), now.getZone(), option, text);
    }

    private static long millis(LocalDate day, ZoneId zone) {
        return day.atStartOfDay(zone).toInstant().toEpochMilli();
    }

    private static YearMonth month(String text, YearMonth present) {
        if (text.equals("this") || text.equals("last")) {
            return text.equals("this") ? present : present.minusMonths(1);
        }
        Matcher parts = Pattern.compile("([0-9]{4})[-/](0?[1-9]|1[0-2])").matcher(text);
        if (!parts.matches()) {
            throw Values.bad("--month", text, "a month such as 2027-03, this or last");
        }
        return YearMonth.of(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)));
    }

    private static ZoneId zone(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException unknown) {
            throw Values.bad("--time-zone", name, "a time zone such as Europe/Berlin or UTC");
        }
    }
}

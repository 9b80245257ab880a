package io.surestate.server.subsystem.sums;

import io.surestate.api.v1.UsageKey;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Describes a part of a report's window, which includes its start but not its end.
 *
 * @param key has its month, or the start of its day or hour, if the report is grouped by one of them
 */
record ReportPeriod(long startMillis, long endMillis, UsageKey key) {

    /** Cuts a window at the starts of months, days or hours. */
    static List<ReportPeriod> cut(long startMillis, long endMillis, ChronoUnit unit, ZoneId zone) {
        List<ReportPeriod> periods = new ArrayList<>();
        for (long at = startMillis; at < endMillis; ) {
            ZonedDateTime time = Instant.ofEpochMilli(at).atZone(zone);
            LocalDate day = unit == ChronoUnit.MONTHS ? time.toLocalDate().withDayOfMonth(1) : time.toLocalDate();
            boolean hourly = unit == ChronoUnit.HOURS;
            ZonedDateTime start = hourly ? time.truncatedTo(unit) : day.atStartOfDay(zone);

            ZonedDateTime next = hourly
                    ? time.plusMinutes(60L - time.getMinute()).truncatedTo(ChronoUnit.MINUTES)
                    : day.plus(1, unit).atStartOfDay(zone);
            UsageKey.Builder key = unit == ChronoUnit.MONTHS
                    ? UsageKey.newBuilder().setMonth(YearMonth.from(day).toString())
                    : UsageKey.newBuilder().setStartMillis(start.toInstant().toEpochMilli());
            long end = Math.min(endMillis, next.toInstant().toEpochMilli());
            periods.add(new ReportPeriod(at, end, key.build()));
            at = end;
        }
        return periods;
    }

    boolean isEmpty() {
        return startMillis >= endMillis;
    }

    /** Returns the whole units of time within this period. If there are none, the result is empty and lies at this one's end. */
    ReportPeriod whole(long unitMillis) {
        long start = startMillis + Math.floorMod(-startMillis, unitMillis);
        long end = endMillis - Math.floorMod(endMillis, unitMillis);
        return start < end ? new ReportPeriod(start, end, key) : new ReportPeriod(endMillis, endMillis, key);
    }

    /** Returns what lies before and after the {@link #whole} units. */
    List<ReportPeriod> edges(long unitMillis) {
        ReportPeriod whole = whole(unitMillis);
        return Stream.of(
                        new ReportPeriod(startMillis, whole.startMillis, key),
                        new ReportPeriod(whole.endMillis, endMillis, key))
                .filter(edge -> !edge.isEmpty())
                .toList();
    }
}

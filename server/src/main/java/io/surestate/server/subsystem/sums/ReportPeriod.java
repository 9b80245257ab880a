package io.surestate.server.subsystem.sums;

import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Describes a part of a report's window, which includes its start but not its end.
 *
 * @param month is empty unless the report is grouped by month
 */
record ReportPeriod(long startMillis, long endMillis, String month) {
    /** Cuts a window at the starts of months. */
    static List<ReportPeriod> months(long startMillis, long endMillis, ZoneId zone) {
        List<ReportPeriod> months = new ArrayList<>();
        for (long at = startMillis; at < endMillis; ) {
            YearMonth month = YearMonth.from(Instant.ofEpochMilli(at).atZone(zone));
            long next = Math.min(
                    endMillis,
                    month.plusMonths(1).atDay(1).atStartOfDay(zone).toInstant().toEpochMilli());
            months.add(new ReportPeriod(at, next, month.toString()));
            at = next;
        }
        return months;
    }

    boolean isEmpty() {
        return startMillis >= endMillis;
    }

    /** Returns the whole units of time within this period. If there are none, the result is empty and lies at this one's end. */
    ReportPeriod whole(long unitMillis) {
        long start = startMillis + Math.floorMod(-startMillis, unitMillis);
        long end = endMillis - Math.floorMod(endMillis, unitMillis);
        return start < end ? new ReportPeriod(start, end, month) : new ReportPeriod(endMillis, endMillis, month);
    }

    /** Returns what lies before and after the {@link #whole} units. */
    List<ReportPeriod> edges(long unitMillis) {
        ReportPeriod whole = whole(unitMillis);
        return Stream.of(
                        new ReportPeriod(startMillis, whole.startMillis, month),
                        new ReportPeriod(whole.endMillis, endMillis, month))
                .filter(edge -> !edge.isEmpty())
                .toList();
    }
}

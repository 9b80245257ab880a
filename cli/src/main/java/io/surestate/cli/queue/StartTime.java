package io.surestate.cli.queue;

import io.surestate.api.Names;
import io.surestate.command.CliException;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.List;
import java.util.Locale;

/** Reads a time that an option gives, such as the start of an advance reservation. */
public final class StartTime {
    private StartTime() {}

    /** Returns 0 for {@code now}. A local time that daylight saving skips or repeats is refused. */
    public static long millis(String option, String text, ZoneId zone) {
        String iso = text.strip().replaceFirst(" +", "T").toUpperCase(Locale.ROOT);
        if (iso.equals("NOW")) {
            return 0;
        }
        try {
            TemporalAccessor parsed = DateTimeFormatter.ISO_DATE_TIME.parseBest(
                    iso.contains("T") ? iso : iso + "T00:00", OffsetDateTime::from, LocalDateTime::from);
            OffsetDateTime start = parsed instanceof OffsetDateTime exact
                    ? exact
                    : resolved(option, text, LocalDateTime.from(parsed), zone);
            long millis = start.toInstant().toEpochMilli();
            if (millis > 0) {
                return millis;
            }
        } catch (DateTimeException | ArithmeticException unreadable) {
            // Reported below.
        }
        throw CliException.usage(
                Names.message(option, text, "now, 2027-01-31T22:00, or that with an offset such as +01:00"));
    }

    private static OffsetDateTime resolved(String option, String text, LocalDateTime local, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
        if (offsets.isEmpty()) {
            throw CliException.usage(
                    Names.message(option, text, "a time that exists; daylight saving skips this one in " + zone));
        }
        if (offsets.size() > 1) {
            throw CliException.usage(Names.message(
                    option,
                    text,
                    "the offset " + offsets.get(0) + " or " + offsets.get(1)
                            + " after it; daylight saving repeats this time in " + zone));
        }
        return local.atOffset(offsets.get(0));
    }
}

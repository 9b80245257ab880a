package io.surestate.slurm.format;

import io.surestate.api.Names;
import io.surestate.command.CliContext;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * Formats points in time as {@code SLURM_TIME_FORMAT} says. Pure.
 *
 * @param format is {@code standard}, {@code relative} or a pattern of strftime
 */
public record SlurmTimes(ZonedDateTime now, String format) {

    private static final String VARIABLE = "SLURM_TIME_FORMAT";
    private static final String STANDARD = "standard";
    private static final int DAYS_OF_WEEK = 7;
    private static final int DAYS_OF_YEAR = 365;

    /** As Slurm does, it reports a value that is no format, and uses the standard one. */
    public static SlurmTimes of(CliContext context) {
        String format = context.environment().getOrDefault(VARIABLE, "");
        boolean valid = format.matches("|standard|relative") || format.contains("%");
        if (!valid) {
            context.err()
                    .println("warning: "
                            + Names.message(VARIABLE, format, "standard, relative, or a format such as %s"));
        }
        return new SlurmTimes(
                context.time().instant().atZone(context.caller().zone()),
                valid && !format.isEmpty() ? format : STANDARD);
    }

    /** Returns the value of a column, which is {@code absent} for 0. Its text is the time, and it sorts by time in any format. */
    public Object at(long millis, String absent) {
        if (millis == 0 || format.equals(STANDARD)) {
            return SlurmText.time(millis, now.getZone(), absent);
        }
        ZonedDateTime time = Instant.ofEpochMilli(millis).atZone(now.getZone());
        return new Columns.Keyed(Strftime.format(format.equals("relative") ? relative(time) : format, time), millis);
    }

    private String relative(ZonedDateTime time) {
        long days = ChronoUnit.DAYS.between(now.toLocalDate(), time.toLocalDate());
        if (Math.abs(days) <= 1) {
            return List.of("Ystday %R", "%T", "Tomorr %R").get((int) days + 1);
        }
        if (Math.abs(days) > DAYS_OF_YEAR) {
            return "%-d %b %Y";
        }
        return days > 0 && days < DAYS_OF_WEEK ? "%a %R" : "%-d %b %R";
    }
}

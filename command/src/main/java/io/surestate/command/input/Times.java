package io.surestate.command.input;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.limits.StallLimits;
import io.surestate.manifest.Quantity;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses time limits and points in time, in Slurm's forms and in Surestate's. */
public final class Times {
    private static final Pattern CLOCK_LIMIT = Pattern.compile("(?:([0-9]{1,6})-)?([0-9]{1,9}(?::[0-9]{1,9}){0,2})");
    private static final Pattern RELATIVE = Pattern.compile("(?:now)?([+-])(.+)");
    private static final Pattern SPELLED = Pattern.compile("([0-9]{1,9}) ?(?:(second|minute|hour|day|week)s?)?");
    private static final Pattern TIME_OF_DAY =
            Pattern.compile("([0-9]{1,2})(?=[: ap])(?::([0-9]{2}))?(?::([0-9]{2}))? ?(am|pm)?");
    private static final Pattern MONTH_FIRST = Pattern.compile(
            "([0-9]{2})[./]?([0-9]{2})(?:[./]?([0-9]{2}))?(?:-([0-9]{1,2}):([0-9]{2})(?::([0-9]{2}))?)?");
    private static final Pattern ON_NAMED_DAY =
            Pattern.compile("(today|tomorrow)[-/ t]([^-/]+)|([^-/]+)[-/ ](today|tomorrow)");
    private static final int CENTURY = 2000;
    private static final Map<String, String> NAMED =
            Map.of("midnight", "0:00", "noon", "12:00", "fika", "15:00", "teatime", "16:00");
    private static final List<ChronoUnit> CLOCK_UNITS =
            List.of(ChronoUnit.HOURS, ChronoUnit.MINUTES, ChronoUnit.SECONDS);
    private static final int HALF_DAY = 12;

    private Times() {}

    public static boolean isUnlimited(String text) {
        return text.matches("(?i)infinite|unlimited|-1");
    }

    /** Returns 0 for no limit. As in Slurm, {@code 30} is minutes and {@code 4:00} is minutes and seconds. */
    public static long limitMillis(String option, String text) {
        if (isUnlimited(text)) {
            return 0;
        }
        Matcher clock = CLOCK_LIMIT.matcher(text);
        if (clock.matches()) {
            String[] parts = clock.group(2).split(":", -1);
            boolean hasDays = clock.group(1) != null;
            Duration limit = Duration.ofDays(hasDays ? Long.parseLong(clock.group(1)) : 0);
            int unit = hasDays || parts.length == CLOCK_UNITS.size() ? 0 : 1;
            for (String part : parts) {
                limit = limit.plus(Long.parseLong(part), CLOCK_UNITS.get(unit++));
            }
            return limit.toMillis();
        }
        try {
            return Quantity.durationMillis(option, text);
        } catch (IllegalArgumentException malformed) {
            throw Values.bad(
                    option, text, "a duration such as 1h30m, MINUTES, MM:SS, HH:MM:SS, DAYS-HH[:MM[:SS]] or infinite");
        }
    }

    /** A bare number means seconds, as for Slurm's KillWait. */
    public static long graceMillis(String option, String text) {
        return within(
                option,
                text.matches("[0-9]+") ? text + "s" : text,
                text,
                JobLimits.STOP_GRACE_MILLIS_MIN,
                JobLimits.STOP_GRACE_MILLIS_MAX);
    }

    /** Parses how often a program saves its state. */
    public static long saveIntervalMillis(String option, String text) {
        return within(option, text, text, JobLimits.SAVE_INTERVAL_MILLIS_MIN, JobLimits.SAVE_INTERVAL_MILLIS_MAX);
    }

    public static long stallMillis(String option, String text) {
        return within(option, text, text, StallLimits.TIMEOUT_MILLIS_MIN, StallLimits.TIMEOUT_MILLIS_MAX);
    }

    /** Parses how long a gang waits for one domain. */
    public static long domainWaitMillis(String option, String text) {
        return within(option, text.equals("0") ? "0s" : text, text, 0, SchedulingLimits.DOMAIN_WAIT_MILLIS_MAX);
    }

    /** Parses the time for which a job is not preempted. */
    public static long minRunMillis(String option, String text) {
        return within(option, text.equals("0") ? "0s" : text, text, 0, SchedulingLimits.MIN_RUN_MILLIS_MAX);
    }

    private static long within(String option, String duration, String given, long least, long most) {
        try {
            long millis = Quantity.durationMillis(option, duration);
            if (millis >= least && millis <= most) {
                return millis;
            }
        } catch (IllegalArgumentException malformed) {
            throw Values.bad(option, given, "a duration such as 90s or 5m");
        }
        throw Values.bad(option, given, Quantity.formatDuration(least) + " to " + Quantity.formatDuration(most));
    }

    /** Parses a point in time, where a time of day means its next occurrence. */
    public static long futureMillis(String option, String text, ZonedDateTime now) {
        return millis(option, text, now, true, local -> resolve(option, text, local, now.getZone()));
    }

    /** Parses a point in time, where a time of day means today's. A local time that occurs twice means the first. */
    public static long pastMillis(String option, String text, ZonedDateTime now) {
        return millis(
                option,
                text,
                now,
                false,
                local -> existing(local, now.getZone()).toInstant().toEpochMilli());
    }

    /** Works like {@link #pastMillis} for the end of a search, where a local time that occurs twice means the second. */
    public static long latestPastMillis(String option, String text, ZonedDateTime now) {
        return millis(
                option,
                text,
                now,
                false,
                local -> existing(local, now.getZone())
                        .withLaterOffsetAtOverlap()
                        .toInstant()
                        .toEpochMilli());
    }

    /** A local time that the clocks skip means the moment at which they jump. */
    private static ZonedDateTime existing(LocalDateTime local, ZoneId zone) {
        ZoneOffsetTransition change = zone.getRules().getTransition(local);
        return change != null && change.isGap() ? change.getInstant().atZone(zone) : local.atZone(zone);
    }

    private static long millis(
            String option, String text, ZonedDateTime now, boolean future, ToLongFunction<LocalDateTime> inZone) {
        String lower = text.strip()
                .toLowerCase(Locale.ROOT)
                // Slurm also takes a dash between date and time.
                .replaceFirst("^([0-9]{4}-[0-9]{2}-[0-9]{2})-", "$1t");
        try {
            Matcher relative = RELATIVE.matcher(lower.equals("now") ? "+0" : lower);
            if (relative.matches()) {
                Duration offset = offset(option, relative.group(2));
                return now.toInstant()
                        .plus(relative.group(1).equals("+") ? offset : offset.negated())
                        .toEpochMilli();
            }
            if (lower.matches(".*:.*(z|[+-][0-9:]+)")) {
                return OffsetDateTime.parse(lower.replace(' ', 't')).toInstant().toEpochMilli();
            }
            return inZone.applyAsLong(local(lower, now.toLocalDateTime(), future));
        } catch (DateTimeException | IllegalArgumentException | ArithmeticException malformed) {
            throw Values.bad(
                    option, text, "a time such as 2027-03-01T08:00, 2027-03-01T08:00+01:00, 16:00, tomorrow or now+2h");
        }
    }

    private static Duration offset(String option, String text) {
        Matcher spelled = SPELLED.matcher(text);
        if (!spelled.matches()) {
            return Quantity.duration(option, text);
        }
        String unit = Objects.requireNonNullElse(spelled.group(2), "second").toUpperCase(Locale.ROOT) + "S";
        return ChronoUnit.valueOf(unit).getDuration().multipliedBy(Long.parseLong(spelled.group(1)));
    }

    private static LocalDateTime local(String text, LocalDateTime now, boolean future) {
        Matcher onDay = ON_NAMED_DAY.matcher(text);
        if (onDay.matches()) {
            String day = Objects.requireNonNullElse(onDay.group(1), onDay.group(4));
            return local(Objects.requireNonNullElse(onDay.group(2), onDay.group(3)), local(day, now, false), false);
        }
        Matcher clock = TIME_OF_DAY.matcher(NAMED.getOrDefault(text, text));
        if (clock.matches()) {
            int hour = number(clock, 1);
            if (clock.group(4) != null && hour <= HALF_DAY) {
                hour = hour % HALF_DAY + (clock.group(4).equals("pm") ? HALF_DAY : 0);
            }
            LocalDateTime today = now.toLocalDate().atTime(hour, number(clock, 2), number(clock, 3));
            return future && today.isBefore(now) ? today.plusDays(1) : today;
        }
        Matcher date = MONTH_FIRST.matcher(text);
        if (date.matches()) {
            int year = date.group(3) == null ? now.getYear() : CENTURY + number(date, 3);
            return LocalDateTime.of(
                    year, number(date, 1), number(date, 2), number(date, 4), number(date, 5), number(date, 6));
        }
        return switch (text) {
            case "today" -> now.toLocalDate().atStartOfDay();
            case "tomorrow" -> now.toLocalDate().plusDays(1).atStartOfDay();
            default ->
                text.contains(":")
                        ? LocalDateTime.parse(text.replace(' ', 't'))
                        : LocalDate.parse(text).atStartOfDay();
        };
    }

    private static int number(Matcher matcher, int group) {
        return Integer.parseInt(Objects.requireNonNullElse(matcher.group(group), "0"));
    }

    private static long resolve(String option, String text, LocalDateTime local, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
        if (offsets.isEmpty()) {
            ZoneOffsetTransition gap = zone.getRules().getTransition(local);
            throw Values.bad(
                    option,
                    text,
                    "a time that exists in " + zone + ", where clocks jump from " + gap.getDateTimeBefore() + " to "
                            + gap.getDateTimeAfter());
        }
        if (offsets.size() > 1) {
            throw Values.bad(
                    option,
                    text,
                    local.atOffset(offsets.get(0)) + " or " + local.atOffset(offsets.get(1))
                            + ", because this time occurs twice in " + zone);
        }
        return local.toInstant(offsets.get(0)).toEpochMilli();
    }
}

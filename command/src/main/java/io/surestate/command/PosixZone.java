package io.surestate.command;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.time.zone.ZoneRulesProvider;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a {@code TZ} that states its own rules, such as {@code CET-1CEST,M3.5.0,M10.5.0/3}, of which Java takes one offset only. */
public final class PosixZone {
    private static final String NAME = "(?:[A-Za-z]{3,}|<[-+A-Za-z0-9]{3,}>)";
    private static final String TIME = "([-+]?[0-9]{1,3}(?::[0-9]{1,2}){0,2})";
    private static final String CHANGE = ",(M[0-9]{1,2}\\.[1-5]\\.[0-6]|J?[0-9]{1,3})(?:/" + TIME + ")?";
    private static final Pattern RULES = Pattern.compile(NAME + TIME + NAME + TIME + "?" + CHANGE + CHANGE);
    private static final String ID_PREFIX = "POSIX/";
    private static final int YEAR_MAX = 2200;
    private static final int HOUR_SECONDS = 3_600;

    private PosixZone() {}

    /** Returns the zone, or empty if the text has no valid rules for daylight saving time. */
    static synchronized Optional<ZoneId> of(String text) {
        Matcher parts = RULES.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String id = ID_PREFIX + HexFormat.of().formatHex(text.getBytes(StandardCharsets.US_ASCII));
        try {
            if (!ZoneRulesProvider.getAvailableZoneIds().contains(id)) {
                ZoneRulesProvider.registerProvider(new Provider(id, rules(parts)));
            }
            return Optional.of(ZoneId.of(id));
        } catch (DateTimeException | IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    /** Returns a name that other processes know: that of a zone with the same offsets around this time, or else the offset then. */
    public static String portableName(ZoneId zone, Instant around) {
        if (!zone.getId().startsWith(ID_PREFIX)) {
            return zone.getId();
        }
        return ZoneId.getAvailableZoneIds().stream()
                .filter(id -> !id.startsWith(ID_PREFIX))
                .sorted()
                .filter(id -> changes(ZoneId.of(id), around).equals(changes(zone, around)))
                .findFirst()
                .orElse(zone.getRules().getOffset(around).getId());
    }

    private static List<ZoneOffsetTransition> changes(ZoneId zone, Instant around) {
        ZoneRules rules = zone.getRules();
        return Stream.iterate(
                        rules.previousTransition(around),
                        Objects::nonNull,
                        last -> rules.nextTransition(last.getInstant()))
                .limit(4)
                .toList();
    }

    private static ZoneRules rules(Matcher parts) {
        // POSIX counts offsets westwards.
        ZoneOffset standard = ZoneOffset.ofTotalSeconds(-seconds(parts.group(1)));
        ZoneOffset summer = ZoneOffset.ofTotalSeconds(
                parts.group(2) == null ? standard.getTotalSeconds() + HOUR_SECONDS : -seconds(parts.group(2)));
        List<ZoneOffsetTransition> changes = IntStream.rangeClosed(LocalDate.EPOCH.getYear(), YEAR_MAX)
                .boxed()
                .flatMap(year -> Stream.of(
                        ZoneOffsetTransition.of(time(year, parts.group(3), parts.group(4)), standard, summer),
                        ZoneOffsetTransition.of(time(year, parts.group(5), parts.group(6)), summer, standard)))
                .sorted()
                .toList();
        return ZoneRules.of(standard, changes.get(0).getOffsetBefore(), List.of(), changes, List.of());
    }

    private static LocalDateTime time(int year, String day, @Nullable String time) {
        return date(year, day).atStartOfDay().plusSeconds(time == null ? 2 * HOUR_SECONDS : seconds(time));
    }

    /** Takes {@code Mmonth.week.weekday}, a day from 1 without leap days after {@code J}, or a day from 0 with them. */
    private static LocalDate date(int year, String day) {
        if (day.startsWith("J")) {
            return MonthDay.from(LocalDate.EPOCH.withDayOfYear(Integer.parseInt(day.substring(1))))
                    .atYear(year);
        }
        if (!day.startsWith("M")) {
            return LocalDate.ofYearDay(year, 1).plusDays(Integer.parseInt(day));
        }
        int[] fields = Stream.of(day.substring(1).split("\\.", -1))
                .mapToInt(Integer::parseInt)
                .toArray();
        return LocalDate.of(year, fields[0], 1)
                .with(TemporalAdjusters.dayOfWeekInMonth(
                        fields[1] == 5 ? -1 : fields[1], DayOfWeek.SUNDAY.plus(fields[2])));
    }

    private static int seconds(String time) {
        String[] fields = (time.replaceFirst("^[-+]", "") + ":0:0").split(":", -1);
        int seconds = Integer.parseInt(fields[0]) * HOUR_SECONDS
                + Integer.parseInt(fields[1]) * 60
                + Integer.parseInt(fields[2]);
        return time.startsWith("-") ? -seconds : seconds;
    }

    /** Java makes a zone only of rules that a provider has registered. */
    private static final class Provider extends ZoneRulesProvider {
        private final String id;
        private final ZoneRules rules;

        Provider(String id, ZoneRules rules) {
            this.id = id;
            this.rules = rules;
        }

        @Override
        protected Set<String> provideZoneIds() {
            return Set.of(id);
        }

        @Override
        protected ZoneRules provideRules(String zoneId, boolean forCaching) {
            return rules;
        }

        @Override
        protected NavigableMap<String, ZoneRules> provideVersions(String zoneId) {
            return new TreeMap<>(Map.of("1", rules));
        }
    }
}

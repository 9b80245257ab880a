package io.surestate.slurm.report;

import io.surestate.command.input.Times;
import io.surestate.command.input.Values;
import io.surestate.slurm.format.SlurmText;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds the conditions of an sreport command, such as {@code start=2027-03-01 accounts=vision}.
 *
 * @param endMillis is the first time that does not count
 * @param conditions has the others by their full names
 */
public record ReportRequest(long startMillis, long endMillis, ZoneId zone, Map<String, String> conditions) {
    private static final List<String> NAMES =
            List.of("accounts", "clusters", "end", "format", "group", "start", "topcount", "tree", "users");
    private static final int HALF_MINUTE_SECONDS = 30;
    private static final int HALF_HOUR_MINUTES = 30;

    /** As in Slurm, the period is yesterday by default, and consists of whole hours. */
    public static ReportRequest parse(List<String> words, ZonedDateTime now) {
        Map<String, String> conditions = new HashMap<>();
        for (String word : words) {
            String[] parts = word.split("=", 2);
            conditions.put(complete("condition", parts[0], NAMES), parts.length == 2 ? parts[1] : "");
        }
        ZonedDateTime midnight = now.toLocalDate().atStartOfDay(now.getZone());
        ZonedDateTime start = hour(conditions, "start", now).orElse(midnight.minusDays(1));
        ZonedDateTime end = hour(conditions, "end", now).orElse(midnight);
        if (start.toEpochSecond() < 0) {
            throw Values.bad("start", conditions.getOrDefault("start", ""), "a time after 1970");
        }
        ZonedDateTime until = end.isAfter(start) ? end : start.plusHours(1);
        return new ReportRequest(
                start.toInstant().toEpochMilli(), until.toInstant().toEpochMilli(), now.getZone(), conditions);
    }

    /** Slurm rounds to the nearest minute, and then to the nearest hour. */
    private static Optional<ZonedDateTime> hour(Map<String, String> conditions, String name, ZonedDateTime now) {
        return Optional.ofNullable(conditions.get(name))
                .map(text ->
                        Instant.ofEpochMilli(Times.pastMillis(name, text, now)).atZone(now.getZone()))
                .map(time -> time.plusSeconds(HALF_MINUTE_SECONDS)
                        .plusMinutes(HALF_HOUR_MINUTES)
                        .truncatedTo(ChronoUnit.HOURS));
    }

    /** Returns the first of some names that begins with a word, in any case. */
    public static String complete(String what, String word, List<String> names) {
        return names.stream()
                .filter(name -> !word.isEmpty() && name.regionMatches(true, 0, word, 0, word.length()))
                .findFirst()
                .orElseThrow(() -> Values.bad(what, word, String.join(", ", names)));
    }

    boolean has(String name) {
        return conditions.containsKey(name);
    }

    /** Returns the values of a condition, or none if it is not given. */
    List<String> list(String name) {
        return Values.list(conditions.getOrDefault(name, ""));
    }

    /** Returns the first and the last second, as the titles of reports have them. */
    String period() {
        return SlurmText.time(startMillis, zone, "1970-01-01T00:00:00") + " - "
                + SlurmText.time(endMillis - 1_000, zone, "");
    }
}

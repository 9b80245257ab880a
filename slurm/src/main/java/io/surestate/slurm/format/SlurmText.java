package io.surestate.slurm.format;

import io.surestate.api.Quotas;
import io.surestate.api.v1.Quota;
import io.surestate.command.input.Values;
import io.surestate.manifest.Quantity;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats times and sizes as Slurm does. */
public final class SlurmText {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss", Locale.ROOT);

    private SlurmText() {}

    /** Formats a duration as {@code [D-]HH:MM:SS}. */
    public static String duration(long millis) {
        Duration length = Duration.ofMillis(Math.max(0, millis));
        return (length.toDays() > 0 ? length.toDays() + "-" : "") + twoDigits(length.toHoursPart()) + ":"
                + twoDigits(length.toMinutesPart()) + ":" + twoDigits(length.toSecondsPart());
    }

    /** Formats CPU time as sacct does, which has milliseconds below an hour: {@code 01:02.345}. */
    public static String cpuTime(long millis) {
        return millis % 1_000 == 0 || millis >= Duration.ofHours(1).toMillis()
                ? duration(millis)
                : duration(millis).substring("00:".length()) + String.format(Locale.ROOT, ".%03d", millis % 1_000);
    }

    private static String twoDigits(int value) {
        return value < 10 ? "0" + value : Integer.toString(value);
    }

    /** Formats a duration without leading zeros, as squeue does: {@code 0:05}. */
    public static String shortDuration(long millis) {
        long seconds = Math.max(0, millis) / 1_000;
        if (seconds < 3_600) {
            return seconds / 60 + ":" + twoDigits((int) (seconds % 60));
        }
        String whole = duration(millis);
        return whole.charAt(0) == '0' ? whole.substring(1) : whole;
    }

    /** Formats a local time, or returns {@code absent} for 0. */
    public static String time(long millis, ZoneId zone, String absent) {
        return millis == 0 ? absent : TIME.format(Instant.ofEpochMilli(millis).atZone(zone));
    }

    public static String size(long bytes) {
        return Quantity.formatBytes(bytes / Values.MEBIBYTE * Values.MEBIBYTE).replace("i", "");
    }

    /** Returns the formatter for a value of {@code --units}, which prints sizes such as {@code 2G} and {@code 0.50G}. */
    public static LongFunction<String> sizeIn(String option, String unit) {
        if (!unit.matches("(?i)[KMGTP]")) {
            throw Values.bad(option, unit, "K, M, G, T or P");
        }
        String suffix = unit.toUpperCase(Locale.ROOT);
        long one = 1L << (10 * ("KMGTP".indexOf(suffix) + 1));
        return bytes -> (bytes % one == 0
                        ? Long.toString(bytes / one)
                        : String.format(Locale.ROOT, "%.2f", (double) bytes / one))
                + suffix;
    }

    /** Formats a limit in Slurm's form, such as {@code cpu=8,gres/gpu=2}. With 0 nodes, their number is not limited. */
    public static String tres(Quota quota, int nodes) {
        Stream<String> amounts = Quotas.amounts(quota).entrySet().stream().map(amount -> switch (amount.getKey()) {
            case Quotas.CPU -> "cpu=" + cpus(amount.getValue());
            case Quotas.MEMORY -> "mem=" + size(amount.getValue());
            default -> "gres/" + amount.getKey() + "=" + Quotas.format(amount.getKey(), amount.getValue());
        });
        return Stream.concat(amounts, nodes == 0 ? Stream.empty() : Stream.of("node=" + nodes))
                .collect(Collectors.joining(","));
    }

    public static long cpus(long millicores) {
        return Values.divideUp(millicores, 1_000);
    }

    public static String orNull(String text) {
        return text.isEmpty() ? "(null)" : text;
    }
}

package io.surestate.cli.slurm;

import io.surestate.cli.input.Values;
import io.surestate.manifest.Quantity;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats times and sizes as Slurm does. */
final class SlurmText {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss", Locale.ROOT);

    private SlurmText() {}

    /** {@code [D-]HH:MM:SS}. */
    static String duration(long millis) {
        Duration length = Duration.ofMillis(Math.max(0, millis));
        return (length.toDays() > 0 ? length.toDays() + "-" : "")
                + String.format(
                        Locale.ROOT,
                        "%02d:%02d:%02d",
                        length.toHoursPart(),
                        length.toMinutesPart(),
                        length.toSecondsPart());
    }

    /** Without leading zeros, as in squeue: {@code 0:05}. */
    static String shortDuration(long millis) {
        return duration(millis).replaceFirst("^(00:)?0?", "");
    }

    /** Local time; {@code absent} for 0. */
    static String time(long millis, ZoneId zone, String absent) {
        return millis == 0 ? absent : TIME.format(Instant.ofEpochMilli(millis).atZone(zone));
    }

    static String size(long bytes) {
        return Quantity.formatBytes(bytes / Values.MEBIBYTE * Values.MEBIBYTE).replace("i", "");
    }

    static long cpus(long millicores) {
        return Values.divideUp(millicores, 1_000);
    }

    static String orNull(String text) {
        return text.isEmpty() ? "(null)" : text;
    }
}

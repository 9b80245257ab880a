package io.surestate.manifest.dialect;

import io.surestate.api.Names;
import io.surestate.api.v1.Unit;
import io.surestate.manifest.Quantity;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats integers that have a unit. */
final class UnitText {
    private static final Pattern TIME = Pattern.compile(
            "(?i)(\\d{4}-\\d\\d-\\d\\d)[T ](\\d\\d:\\d\\d)(:\\d\\d(?:\\.\\d+)?)? ?(?:Z|UTC|([-+]\\d\\d):?(\\d\\d)?)");

    private UnitText() {}

    /** @throws IllegalArgumentException with the whole message */
    static long parse(Unit unit, String field, String text) {
        return switch (unit) {
            case UNIT_CPU -> Quantity.cpuMillicores(field, text);
            case UNIT_BYTES -> Quantity.bytes(field, text);
            case UNIT_BIT_RATE -> Quantity.bitsPerSecond(field, text);
            case UNIT_WATTS -> Quantity.watts(field, text);
            case UNIT_DURATION -> Quantity.durationMillis(field, text);
            case UNIT_SHARE -> Quantity.shareMilli(field, text);
            case UNIT_INSTANT -> instant(field, text);
            case UNIT_UNSPECIFIED, UNRECOGNIZED -> Long.parseLong(text);
        };
    }

    static String format(Unit unit, long value) {
        return switch (unit) {
            case UNIT_CPU, UNIT_SHARE -> Quantity.formatMilli(value);
            case UNIT_BYTES -> Quantity.formatBytes(value);
            case UNIT_BIT_RATE -> Quantity.formatBitsPerSecond(value);
            case UNIT_WATTS -> Quantity.formatWatts(value);
            case UNIT_DURATION -> Quantity.formatDuration(value);
            case UNIT_INSTANT -> Instant.ofEpochMilli(value).toString();
            case UNIT_UNSPECIFIED, UNRECOGNIZED -> Long.toString(value);
        };
    }

    private static long instant(String field, String text) {
        try {
            return Instant.parse(rfc3339(text)).toEpochMilli();
        } catch (DateTimeException | ArithmeticException notAnInstant) {
            throw new IllegalArgumentException(
                    Names.message(
                            field,
                            text,
                            "a time with its offset, such as 2026-11-30T08:00:00Z or 2026-11-30 09:00+01:00"),
                    notAnInstant);
        }
    }

    /** Also takes what YAML and date(1) write: a blank before the time, no seconds, and an offset without a colon. */
    private static String rfc3339(String text) {
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            return text;
        }
        String offset = time.group(4) == null ? "Z" : time.group(4) + ":" + Objects.toString(time.group(5), "00");
        return time.group(1) + "T" + time.group(2) + Objects.toString(time.group(3), ":00") + offset;
    }
}

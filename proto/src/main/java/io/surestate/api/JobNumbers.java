package io.surestate.api;

import com.google.common.base.Strings;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Converts between job uids and the numeric job ids that Slurm's commands and variables use. A number has one uid only
 * while log indexes are below the factor of its ordinal. A restore raises them beyond that, so servers try {@link #uids}.
 */
public final class JobNumbers {
    /** Ends in 1 because scripts derive ports from the last digits of a job id. */
    private static final long ORDINAL_FACTOR = 100_000_000_001L;

    private static final int HEXADECIMAL = 16;
    private static final int INDEX_DIGITS = 16;
    private static final int FULL_UID_CHARS = 23;
    private static final Pattern UID = Pattern.compile("([0-7]?[0-9a-f]{1,15})-([0-9a-f]{1,6})(_[0-9]+|)");
    private static final Pattern NUMBER = Pattern.compile("([0-9]{1,18})(_[0-9]+|)");

    private static final Pattern INDEX_PADDING = Pattern.compile("(?<=_)0+(?=[0-9])");

    private JobNumbers() {}

    /** Drops the zeros with which {@code %3a} pads an array index: {@code 17_007} is {@code 17_7}. */
    public static String unpadded(String id) {
        return INDEX_PADDING.matcher(id).replaceFirst("");
    }

    /** The number of {@code UID} or {@code UID_INDEX}; other text is returned unchanged. */
    public static String of(String uid) {
        if (uid.length() == FULL_UID_CHARS && uid.charAt(0) < '8' && isFullUid(uid)) {
            return Long.toString(HexFormat.fromHexDigitsToLong(uid, 0, INDEX_DIGITS)
                    + ORDINAL_FACTOR * HexFormat.fromHexDigits(uid, INDEX_DIGITS + 1, FULL_UID_CHARS));
        }
        Matcher matcher = UID.matcher(uid);
        if (!matcher.matches()) {
            return uid;
        }
        long number = Long.parseLong(matcher.group(1), HEXADECIMAL)
                + ORDINAL_FACTOR * Long.parseLong(matcher.group(2), HEXADECIMAL);
        return number + matcher.group(3);
    }

    /** Long lists convert a uid for each line, for which a regular expression is too slow. */
    private static boolean isFullUid(String uid) {
        for (int i = 0; i < FULL_UID_CHARS; i++) {
            char c = uid.charAt(i);
            if (i == INDEX_DIGITS ? c != '-' : (c < '0' || c > '9') && (c < 'a' || c > 'f')) {
                return false;
            }
        }
        return true;
    }

    /** Whether the text is a number, without an index. */
    public static boolean isNumber(String id) {
        return NUMBER.matcher(id).matches() && id.indexOf('_') < 0;
    }

    /** All uids up to a revision that have this number, newest first. The text must be {@link #isNumber a number}. */
    public static Stream<String> uids(String id, long revision) {
        long number = Long.parseLong(id);
        long leastOrdinal = Math.max(0, -Math.floorDiv(revision - number, ORDINAL_FACTOR));
        return LongStream.rangeClosed(leastOrdinal, number / ORDINAL_FACTOR)
                .mapToObj(ordinal -> uid(number - ordinal * ORDINAL_FACTOR, ordinal));
    }

    /** The oldest uid with this number, which servers take for any other; other text, such as a job's name, is only {@link #unpadded}. */
    public static String toUid(String padded) {
        String id = unpadded(padded);
        Matcher matcher = NUMBER.matcher(id);
        if (!matcher.matches()) {
            return id;
        }
        long number = Long.parseLong(matcher.group(1));
        return uid(number % ORDINAL_FACTOR, number / ORDINAL_FACTOR) + matcher.group(2);
    }

    private static String uid(long index, long ordinal) {
        return HexFormat.of().toHexDigits(index) + "-"
                + Strings.padStart(Long.toHexString(ordinal), FULL_UID_CHARS - INDEX_DIGITS - 1, '0');
    }
}

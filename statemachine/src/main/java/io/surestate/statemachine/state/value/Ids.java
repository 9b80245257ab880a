package io.surestate.statemachine.state.value;

import java.util.HexFormat;

/**
 * Ids of entities created by a log entry: {@code <log index>-<ordinal in the entry>}, padded so that they sort by age.
 */
public final class Ids {
    private static final int INDEX_DIGITS = 16;
    private static final int ORDINAL_MAX = (1 << 24) - 1;
    private static final int ORDINAL_DIGITS = 6;
    private static final int LENGTH = INDEX_DIGITS + 1 + ORDINAL_DIGITS;
    private static final HexFormat HEX = HexFormat.of();

    private Ids() {}

    /** The id of the entry's ordinal-th creation; ordinals stay below 2^24. */
    public static String of(long index, int ordinal) {
        Invariants.check(index >= 0 && ordinal >= 0 && ordinal < 1 << 24, "id %d-%d", index, ordinal);
        return HEX.toHexDigits(index) + "-" + HEX.toHexDigits(ordinal, ORDINAL_DIGITS);
    }

    /** Returns the greatest id that an entry can make. */
    public static String last(long index) {
        return of(index, ORDINAL_MAX);
    }

    /** Returns the log index of the entry that made an id. */
    public static long index(String id) {
        return HexFormat.fromHexDigitsToLong(id, 0, INDEX_DIGITS);
    }

    /** Returns the next greater id, which need not be in use. */
    public static String after(String id) {
        return ordinal(id) < ORDINAL_MAX ? of(index(id), ordinal(id) + 1) : of(index(id) + 1, 0);
    }

    /** Returns the next smaller id, which need not be in use. */
    public static String before(String id) {
        return ordinal(id) > 0 ? of(index(id), ordinal(id) - 1) : last(index(id) - 1);
    }

    /** Returns the position of an id among those of its entry. */
    public static int ordinal(String id) {
        return HexFormat.fromHexDigits(id, INDEX_DIGITS + 1, LENGTH);
    }

    /** Whether the text has the form of an id made by an entry up to this index. */
    public static boolean madeUpTo(String text, long index) {
        if (text.length() != LENGTH || text.charAt(INDEX_DIGITS) != '-') {
            return false;
        }
        boolean hex = text.chars().allMatch(c -> c == '-' || HexFormat.isHexDigit(c))
                && text.chars().filter(c -> c == '-').count() == 1;
        return hex && text.compareTo(last(index)) <= 0;
    }
}

package io.surestate.command.output;

import java.util.Locale;

/** Formats byte counts for display. */
public final class Sizes {
    private static final long KIBI = 1_024;
    private static final String[] BINARY = {"", "Ki", "Mi", "Gi", "Ti", "Pi"};

    private Sizes() {}

    /** Rounds, as in {@code 23.4Gi}; JSON output has the exact amounts. */
    public static String about(long bytes) {
        double amount = bytes;
        int unit = 0;
        while (amount >= KIBI && unit < BINARY.length - 1) {
            amount /= KIBI;
            unit++;
        }
        String number =
                amount == Math.rint(amount) ? Long.toString((long) amount) : String.format(Locale.ROOT, "%.1f", amount);
        return number + BINARY[unit];
    }
}

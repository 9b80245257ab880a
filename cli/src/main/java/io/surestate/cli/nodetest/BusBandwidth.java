package io.surestate.cli.nodetest;

import java.util.OptionalDouble;
import java.util.regex.Pattern;

/** Reads the result that nccl-tests and rccl-tests print last, such as {@code # Avg bus bandwidth    : 362.5}. Pure. */
final class BusBandwidth {
    private static final Pattern LINE =
            Pattern.compile("(?m)# Avg bus bandwidth *: *([0-9]{1,9}(?:\\.[0-9]{1,20})?(?:e[-+][0-9]{2})?)(?=\\s|$)");

    private BusBandwidth() {}

    /** The last figure, in GB/s. The tests print 0 for a single rank, which measures nothing. */
    static OptionalDouble in(String output) {
        return LINE.matcher(output)
                .results()
                .mapToDouble(line -> Double.parseDouble(line.group(1)))
                .filter(figure -> figure > 0)
                .reduce((earlier, later) -> later);
    }
}

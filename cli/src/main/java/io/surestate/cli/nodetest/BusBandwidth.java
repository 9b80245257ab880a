package io.surestate.cli.nodetest;

import io.surestate.command.input.Values;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the result that nccl-tests and rccl-tests print last, such as {@code # Avg bus bandwidth    : 362.5}. Pure. */
final class BusBandwidth {
    private static final Pattern LINE =
            Pattern.compile("(?m)# Avg bus bandwidth *: *([0-9]{1,9}(?:\\.[0-9]{1,20})?(?:e[-+][0-9]{2})?)(?=\\s|$)");

    private static final Pattern RATE =
            Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,9})?) ?([MGT])(i?)(B|b|bit)(?:/s|ps)");

    private BusBandwidth() {}

    /** The last figure, in GB/s. The tests print 0 for a single rank, which measures nothing. */
    static OptionalDouble in(String output) {
        return LINE.matcher(output)
                .results()
                .mapToDouble(line -> Double.parseDouble(line.group(1)))
                .filter(figure -> figure > 0)
                .reduce((earlier, later) -> later);
    }

    /** Converts the value of an option to GB/s. It needs a unit, since adapters are rated in bits and collectives in bytes. */
    static double parse(String option, String text) {
        Matcher parts = RATE.matcher(text.strip());
        if (!parts.matches() || Double.parseDouble(parts.group(1)) == 0) {
            throw Values.bad(option, text, "a rate above 0 with its unit, such as 360GB/s or 400Gbps");
        }
        double scale = Math.pow(parts.group(3).isEmpty() ? 1000 : 1024, 2 + "MGT".indexOf(parts.group(2)));
        return Double.parseDouble(parts.group(1))
                * (scale / 1e9)
                / (parts.group(4).equals("B") ? 1 : Byte.SIZE);
    }
}

package io.surestate.slurm.format;

import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats a time as strftime does in the C locale. An unknown conversion stays as it is. Pure. */
public final class Strftime {

    private static final Pattern CONVERSION = Pattern.compile("%(-?)(.)", Pattern.DOTALL);

    private Strftime() {}

    public static String format(String pattern, ZonedDateTime time) {
        return CONVERSION.matcher(pattern).replaceAll(conversion -> {
            String text = convert(conversion.group(2).charAt(0), time).orElse(conversion.group());
            return Matcher.quoteReplacement(
                    conversion.group(1).isEmpty() ? text : text.replaceFirst("^[0 ]+(?=.)", ""));
        });
    }

    private static Optional<String> convert(char letter, ZonedDateTime time) {
        // Java's own formatter has most conversions under the same letters.
        return Optional.ofNullable(
                switch (letter) {
                    case 'a',
                            'A',
                            'b',
                            'B',
                            'h',
                            'C',
                            'd',
                            'D',
                            'F',
                            'H',
                            'I',
                            'j',
                            'm',
                            'M',
                            'r',
                            'R',
                            's',
                            'S',
                            'T',
                            'y',
                            'Y',
                            'z',
                            'Z' -> String.format(Locale.US, "%t" + letter, time);
                    case 'e', 'k', 'l' -> String.format(Locale.US, "%2t" + letter, time);
                    case 'p' -> String.format(Locale.US, "%Tp", time);
                    case 'c' -> format("%a %b %e %T %Y", time);
                    case 'x' -> format("%D", time);
                    case 'X' -> format("%T", time);
                    case 'u' -> Integer.toString(time.getDayOfWeek().getValue());
                    case 't' -> "\t";
                    case '%' -> "%";
                    default -> null;
                });
    }
}

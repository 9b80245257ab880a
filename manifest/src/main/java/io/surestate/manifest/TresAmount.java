package io.surestate.manifest;

import java.util.Locale;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the amount of one of Slurm's trackable resources (TRES), such as the {@code 1.5T} of {@code mem=1.5T}. Each unit is a power of
 * 1,024. Memory without a unit is in mebibytes, and is returned in bytes. Pure.
 */
public final class TresAmount {
    private static final String UNITS = "KMGTP";
    private static final Pattern ALLOCATED = Pattern.compile("([0-9]{1,10}(?:\\.[0-9]{1,6})?)([KMGTP]?)");
    private static final Pattern LIMIT = Pattern.compile("(?i)(-1|[0-9]{1,12}(?:\\.[0-9]{1,6})?)([KMGTP]?)");

    private TresAmount() {}

    /** Returns an amount as {@code sacct} prints it, or empty if the text is none. The resource's name is in lower case. */
    public static OptionalDouble allocated(String resource, String text) {
        return parse(ALLOCATED, resource, text);
    }

    /**
     * Returns a limit as {@code sacctmgr} takes it, or empty if the text is none. The resource's name is in lower case, and the unit in either
     * case. The result is negative for {@code -1}, which means that there is no limit.
     */
    public static OptionalDouble limit(String resource, String text) {
        return parse(LIMIT, resource, text);
    }

    private static OptionalDouble parse(Pattern form, String resource, String text) {
        Matcher amount = form.matcher(text);
        if (!amount.matches()) {
            return OptionalDouble.empty();
        }
        String unit = amount.group(2).isEmpty() && resource.equals("mem")
                ? "M"
                : amount.group(2).toUpperCase(Locale.ROOT);
        int power = unit.isEmpty() ? 0 : UNITS.indexOf(unit) + 1;
        return OptionalDouble.of(Double.parseDouble(amount.group(1)) * Math.pow(1_024, power));
    }
}

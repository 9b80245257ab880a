package io.surestate.api;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names several elements of an array, as squeue and sacct print the queued ones: {@code 17_[3-9%2]}.
 *
 * @param indices in the format of {@link IndexSet}
 */
public record ElementRange(String array, String indices) {
    private static final Pattern FORM = Pattern.compile("([^_]+)_\\[([0-9,:-]+)(?:%[0-9]+)?]");

    public static Optional<ElementRange> parse(String job) {
        Matcher parts = FORM.matcher(job);
        return parts.matches() ? Optional.of(new ElementRange(parts.group(1), parts.group(2))) : Optional.empty();
    }
}

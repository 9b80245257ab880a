package io.surestate.daemon;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

/** A user's regular expression in the syntax of RE2, which takes at most {@link #cost} steps for each character. Thread-safe. */
public final class LinearPattern {
    private static final int CHARS_MAX = 256;
    private static final int COST_MAX = 1_000;

    /** A counted repetition, and the end of the group or quotation before it, if any. */
    private static final java.util.regex.Pattern REPETITION =
            java.util.regex.Pattern.compile("([)E]?)\\{([0-9]{1,9})(?:,([0-9]{0,9}))?}");

    private final Pattern pattern;

    private LinearPattern(Pattern pattern) {
        this.pattern = pattern;
    }

    /**
     * Compiles an expression.
     *
     * @throws IllegalArgumentException if it is invalid or too large; the message says what is expected
     */
    public static LinearPattern compile(String expression) {
        if (expression.length() > CHARS_MAX) {
            throw new IllegalArgumentException("at most " + CHARS_MAX + " characters");
        }
        if (expression.contains("\r") || expression.contains("\n")) {
            throw new IllegalArgumentException("no carriage return or line feed, since a single line must match");
        }
        if (copies(expression) <= COST_MAX) {
            LinearPattern compiled = new LinearPattern(parse(expression));
            if (compiled.cost() <= COST_MAX) {
                return compiled;
            }
        }
        throw new IllegalArgumentException("smaller counts of repetitions, such as {1,20}, or + in their place");
    }

    /** RE2/J expands nested repetitions without a limit. This bounds how often it copies any part. */
    private static double copies(String expression) {
        double ofGroups = 1;
        double ofCharacters = 1;
        for (java.util.regex.Matcher found = REPETITION.matcher(expression); found.find(); ) {
            String most = found.group(3) == null || found.group(3).isEmpty() ? found.group(2) : found.group(3);
            int count = Math.max(1, Integer.parseInt(most));
            if (found.group(1).isEmpty()) {
                ofCharacters = Math.max(ofCharacters, count);
            } else {
                ofGroups *= count;
            }
        }
        return ofGroups * ofCharacters;
    }

    private static Pattern parse(String expression) {
        try {
            return Pattern.compile(expression);
        } catch (PatternSyntaxException invalid) {
            throw new IllegalArgumentException(
                    "a regular expression in the syntax of RE2; " + invalid.getDescription(), invalid);
        }
    }

    /** Returns the size of its program. */
    public int cost() {
        return pattern.programSize();
    }

    public boolean occursIn(String text) {
        return pattern.matcher(text).find();
    }
}

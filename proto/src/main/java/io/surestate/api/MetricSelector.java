package io.surestate.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A metric's name and conditions on its labels, as in PromQL: {@code queue{priority="",model!="draft"}}. */
public record MetricSelector(String name, List<Condition> conditions) {
    private static final int CHARS_MAX = 512;
    private static final Pattern SELECTOR = Pattern.compile("([A-Za-z_:][A-Za-z0-9_:]{0,252})(?:\\{(.*)})?");
    private static final Pattern CONDITION =
            Pattern.compile("\\s*([A-Za-z_][A-Za-z0-9_]*)\\s*(!?=)\\s*\"([^\"\\\\]*)\"\\s*(?:,|$)");

    /** A label that a series lacks has the empty value. */
    public record Condition(String label, String value, boolean equal) {}

    /** Returns empty for a malformed text. Values cannot have escapes. */
    public static Optional<MetricSelector> parse(String text) {
        Matcher whole = SELECTOR.matcher(text);
        if (text.length() > CHARS_MAX || !whole.matches()) {
            return Optional.empty();
        }
        String labels = Optional.ofNullable(whole.group(2)).orElse("").strip();
        List<Condition> conditions = new ArrayList<>();
        Matcher next = CONDITION.matcher(labels);
        for (int at = 0; at < labels.length(); at = next.end()) {
            if (!next.region(at, labels.length()).lookingAt()) {
                return Optional.empty();
            }
            conditions.add(
                    new Condition(next.group(1), next.group(3), next.group(2).equals("=")));
        }
        return Optional.of(new MetricSelector(whole.group(1), List.copyOf(conditions)));
    }
}

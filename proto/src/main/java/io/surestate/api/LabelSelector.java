package io.surestate.api;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.NodeSpec;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects jobs or nodes by their labels. Immutable.
 *
 * @param conditions all must hold, each by one of its alternatives
 */
public record LabelSelector(List<List<Term>> conditions) {
    public static final LabelSelector ANY = new LabelSelector(List.of());

    private static final String KEY = "([A-Za-z0-9][A-Za-z0-9._/-]{0,252})";
    private static final Pattern EXISTS = Pattern.compile("(!?)" + KEY);
    private static final Pattern COMPARISON = Pattern.compile(KEY + " *+(==?+|!=) *+([^\\p{Cc}]{0,253})");

    /** One test of a label; without a value, that the key exists. */
    public record Term(String key, Optional<String> value, boolean negated) {
        private boolean isIn(List<Label> labels) {
            return labels.stream()
                    .anyMatch(label -> label.getKey().equals(key)
                            && value.map(label.getValue()::equals).orElse(true));
        }

        private boolean describes(String name, NodeSpec node) {
            if (value.isPresent()) {
                return key.equals("name") ? value.get().equals(name) : isIn(node.getLabelsList());
            }
            return isIn(node.getLabelsList())
                    || node.getDevicesList().stream().anyMatch(device -> isPartOf(device.getModel()));
        }

        /** A number must match whole: a10 is not an A100. */
        private boolean isPartOf(String model) {
            for (int end = key.length(); end <= model.length(); end++) {
                if (model.regionMatches(true, end - key.length(), key, 0, key.length())
                        && (end == model.length() || !Character.isDigit(model.charAt(end)))) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public String toString() {
            String not = negated ? "!" : "";
            return value.map(wanted -> key + not + "=" + wanted).orElse(not + key);
        }
    }

    /** Why these conditions are invalid; empty if they are valid. */
    public static Optional<String> problem(String field, List<String> conditions) {
        long chars = conditions.stream().mapToLong(String::length).sum();
        if (conditions.size() > JobLimits.SELECTOR_CONDITIONS_MAX || chars > JobLimits.SELECTOR_CHARS_MAX) {
            return Optional.of(field + ": " + Words.counted(conditions.size(), "condition") + " with " + chars
                    + " characters (expected: at most " + JobLimits.SELECTOR_CONDITIONS_MAX + " with "
                    + JobLimits.SELECTOR_CHARS_MAX + ")");
        }
        return conditions.stream()
                .filter(condition -> terms(condition).anyMatch(Optional::isEmpty))
                .findFirst()
                .map(condition ->
                        Names.message(field, condition, "KEY, !KEY, KEY=VALUE or KEY!=VALUE, or several joined by |"));
    }

    /** An invalid alternative never holds; see {@link #problem}. */
    public static LabelSelector of(List<String> conditions) {
        return conditions.isEmpty()
                ? ANY
                : new LabelSelector(conditions.stream()
                        .map(condition ->
                                terms(condition).flatMap(Optional::stream).toList())
                        .toList());
    }

    private static Stream<Optional<Term>> terms(String condition) {
        return Arrays.stream(condition.split("\\|", -1)).map(text -> term(text.strip()));
    }

    private static Optional<Term> term(String text) {
        Matcher exists = EXISTS.matcher(text);
        if (exists.matches()) {
            return Optional.of(
                    new Term(exists.group(2), Optional.empty(), !exists.group(1).isEmpty()));
        }
        Matcher parts = COMPARISON.matcher(text);
        return parts.matches()
                ? Optional.of(new Term(
                        parts.group(1),
                        Optional.of(parts.group(3)),
                        parts.group(2).equals("!=")))
                : Optional.empty();
    }

    public boolean isEmpty() {
        return conditions.isEmpty();
    }

    public boolean matches(Job job) {
        return matchesLabels(job.getSpec().getLabelsList());
    }

    public boolean matchesLabels(List<Label> labels) {
        return isEmpty() || holds(term -> term.isIn(labels));
    }

    /** The ledger checks plans with this, so changing it needs a feature level. */
    public boolean matches(String name, NodeSpec node) {
        return isEmpty() || holds(term -> term.describes(name, node));
    }

    private boolean holds(Predicate<Term> test) {
        return conditions.stream().allMatch(terms -> terms.stream().anyMatch(term -> test.test(term) != term.negated));
    }

    @Override
    public String toString() {
        return conditions.stream()
                .map(terms -> terms.stream().map(Term::toString).collect(Collectors.joining("|")))
                .collect(Collectors.joining(","));
    }
}

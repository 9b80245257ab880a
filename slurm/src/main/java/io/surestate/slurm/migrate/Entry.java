package io.surestate.slurm.migrate;

import io.surestate.api.Redaction;
import io.surestate.command.input.Times;
import io.surestate.command.input.Values;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Holds the settings on one line of Slurm's files. It tracks which were taken, so that every other one becomes a finding. Not
 * thread-safe.
 */
final class Entry {
    private static final String ZERO = "It cannot be 0, and is left out.";

    private final String place;
    private final String subject;
    private final Map<String, String> values;
    private final Set<String> taken = new HashSet<>();
    private final Set<String> reported = new HashSet<>();
    private final List<Finding> findings;

    /**
     * Creates the entry of one line.
     *
     * @param values are keyed in lower case
     * @param findings are those of the whole import
     */
    Entry(String place, String subject, Map<String, String> values, List<Finding> findings) {
        this.place = place;
        this.subject = subject;
        this.values = new LinkedHashMap<>(values);
        this.findings = findings;
    }

    /** Reads a value without counting it as carried over. The result is empty if it is absent. */
    String peek(String key) {
        return values.getOrDefault(key, "");
    }

    /** Takes the first of these spellings that is set. */
    Optional<String> take(String... keys) {
        taken.addAll(List.of(keys));
        return Stream.of(keys).map(this::peek).filter(value -> !value.isEmpty()).findFirst();
    }

    /** Takes a value that says what Surestate does anyway. */
    void takeIf(String key, String pattern) {
        if (peek(key).matches("(?i)" + pattern)) {
            taken.add(key);
        }
    }

    List<String> takeList(String key) {
        return Values.list(take(key).orElse(""));
    }

    /** Takes a count. The result is empty if it is absent or means no limit. */
    Optional<Integer> takeCount(String... keys) {
        return take(keys).filter(text -> !Times.isUnlimited(text)).map(text -> count(field(keys[0]), text));
    }

    /** Slurm's numbers go up to 2^32, and may end in K. Larger ones than Java's become its largest. */
    static int count(String field, String text) {
        if (!text.matches("[0-9]{1,10}[kK]?")) {
            throw Values.bad(field, text, "a whole number");
        }
        String digits = text.replaceFirst("[kK]", "");
        return (int) Math.min(Integer.MAX_VALUE, Long.parseLong(digits) * (digits.equals(text) ? 1 : 1_024));
    }

    /** Takes a count as {@link #takeCount} does, for a value that cannot be 0 here. */
    Optional<Integer> takePositive(String key) {
        Optional<Integer> count = takeCount(key);
        if (count.equals(Optional.of(0))) {
            report(key, ZERO);
        }
        return count.filter(value -> value > 0);
    }

    /** Only an absent value and Slurm's words for no are false. */
    boolean takeFlag(String key) {
        return !take(key).orElse("no").matches("(?i)no|false|down|0");
    }

    /** Takes a time limit, and returns 0 if there is none. */
    long takeMillis(String... keys) {
        Optional<String> stated = take(keys).filter(text -> !text.equalsIgnoreCase("none") && !Times.isUnlimited(text));
        long millis =
                stated.map(text -> Times.limitMillis(field(keys[0]), text)).orElse(0L);
        if (stated.isPresent() && millis == 0) {
            report(keys[0], stated.get(), ZERO);
        }
        return millis;
    }

    /** Returns the key with its file and line, for messages. */
    String field(String key) {
        return place + ": " + key;
    }

    void report(String key, String reason) {
        report(key, peek(key), reason);
    }

    /**
     * Records a finding about a key.
     *
     * @param value the part of the key's value that is meant
     */
    void report(String key, String value, String reason) {
        taken.add(key);
        reported.add(key);
        findings.add(new Finding(place, subject, key + "=" + Redaction.of(value), reason, true));
    }

    boolean hasReported(String key) {
        return reported.contains(key);
    }

    void reportAsUnneeded(String key, String reason) {
        taken.add(key);
        findings.add(new Finding(
                place, subject, key + "=" + (key.endsWith("pass") ? "..." : Redaction.of(peek(key))), reason, false));
    }

    /** Returns the keys that are set, and were neither taken nor reported. */
    List<String> rest() {
        return values.keySet().stream()
                .filter(key -> !taken.contains(key) && !peek(key).isEmpty())
                .toList();
    }

    void reportRest(UnaryOperator<String> reasonByKey) {
        rest().forEach(key -> report(key, reasonByKey.apply(key)));
    }
}

package io.surestate.dist.behavior;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The corrections name the results of releases that were wrong, each in a line {@code release | difference | reason}. */
record Corrections(List<Entry> entries) {
    /** A difference may hold the separator, but a release and a reason do not. */
    private static final Pattern LINE = Pattern.compile("(\\S+) \\| (.+) \\| (\\S.*)");

    record Entry(String release, String difference) {}

    static Corrections parse(List<String> lines) {
        List<Entry> entries = new ArrayList<>();
        for (String line : lines) {
            Matcher parts = LINE.matcher(line);
            if (parts.matches() && !line.startsWith("#")) {
                entries.add(new Entry(parts.group(1), parts.group(2)));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                throw new IllegalArgumentException(
                        "corrections.txt: " + line + " (expected: release | difference | reason)");
            }
        }
        return new Corrections(entries);
    }

    /** Returns a message for each difference from a release that has no entry, and for each of its entries that matches none. */
    List<String> problems(String release, List<String> differences) {
        List<String> unexplained = new ArrayList<>(differences);
        List<String> problems = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.release().equals(release) && !unexplained.remove(entry.difference())) {
                problems.add("corrections.txt: no such difference; remove the entry: " + entry.difference());
            }
        }
        unexplained.forEach(difference -> problems.add(release + " | " + difference));
        return problems;
    }
}

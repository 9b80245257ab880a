package io.surestate.cli.nodetest;

import java.util.List;

/**
 * One thing that a node offers, beside what a task could use of it.
 *
 * @param remedies for each difference, its cause and what to do; none = there is no difference
 */
record Comparison(String check, String offered, String usable, List<String> remedies) {
    /** The texts come from a task, an image and a node, so they get no control characters onto the terminal. */
    Comparison {
        offered = printable(offered);
        usable = printable(usable);
        remedies = remedies.stream().map(Comparison::printable).distinct().toList();
    }

    static Comparison of(String check, String offered, String usable, boolean equal, String remedy) {
        return new Comparison(check, offered, usable, equal ? List.of() : List.of(remedy));
    }

    boolean passed() {
        return remedies.isEmpty();
    }

    private static String printable(String text) {
        return text.replaceAll("\\p{C}", " ");
    }
}

package io.surestate.cli.nodetest;

import java.util.List;

/**
 * One thing that a node offers, beside what a task could use of it.
 *
 * @param remedies for each difference, its cause and what to do; none = there is no difference
 * @param advisory whether a difference is only a warning, with which the node still passes
 */
record Comparison(String check, String offered, String usable, List<String> remedies, boolean advisory) {
    Comparison {
        remedies = remedies.stream().distinct().toList();
    }

    Comparison(String check, String offered, String usable, List<String> remedies) {
        this(check, offered, usable, remedies, false);
    }

    static Comparison warning(String check, String offered, String usable, String remedy) {
        return new Comparison(check, offered, usable, List.of(remedy), true);
    }

    static Comparison of(String check, String offered, String usable, boolean equal, String remedy) {
        return new Comparison(check, offered, usable, equal ? List.of() : List.of(remedy));
    }

    boolean passed() {
        return advisory || remedies.isEmpty();
    }

    String result() {
        if (remedies.isEmpty()) {
            return "ok";
        }
        return advisory ? "warning" : "FAILED";
    }
}

package io.surestate.cli.nodetest;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The facts that {@code probe.sh} printed. Immutable.
 *
 * @param facts each a kind and its values
 */
record ProbeOutput(List<List<String>> facts) {
    /** What came of opening a device file. */
    enum Access {
        OK,
        MISSING,
        /** The task's cgroup denies it. */
        FILTERED,
        /** Its owner and mode deny it. */
        FORBIDDEN,
        BROKEN
    }

    static ProbeOutput parse(String text) {
        return new ProbeOutput(
                text.lines().map(line -> List.of(line.split("\t", -1))).toList());
    }

    boolean isComplete() {
        return !all("end", 0).isEmpty();
    }

    /** The values of each fact of this kind that has so many. */
    List<List<String>> all(String kind, int values) {
        return facts.stream()
                .filter(fact -> fact.get(0).equals(kind) && fact.size() == values + 1)
                .map(fact -> fact.subList(1, fact.size()))
                .toList();
    }

    /** The value of the last fact of this kind. */
    Optional<String> value(String kind) {
        return all(kind, 1).stream().map(values -> values.get(0)).reduce((first, second) -> second);
    }

    boolean hasLibrary(String name) {
        return all("library", 1).contains(List.of(name));
    }

    /** Empty if the probe did not try it. */
    Optional<Access> access(String kind, String name) {
        return all(kind, 2).stream()
                .filter(values -> values.get(0).equals(name))
                .flatMap(values -> Stream.of(Access.values())
                        .filter(access -> access.name().equals(values.get(1))))
                .findFirst();
    }
}

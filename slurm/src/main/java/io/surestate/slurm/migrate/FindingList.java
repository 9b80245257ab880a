package io.surestate.slurm.migrate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints findings grouped by their cause, which follows its settings on an indented line. Pure. */
final class FindingList {
    private static final int OTHERS_NAMED_MAX = 3;

    private FindingList() {}

    /** Returns a line for each finding. */
    static String full(List<Finding> findings) {
        return section(findings, true, same -> same.stream().map(FindingList::line)) + "\n"
                + section(findings, false, same -> same.stream().map(FindingList::line));
    }

    /** Returns one line for each key and cause that affects jobs. */
    static String brief(List<Finding> findings) {
        return section(
                findings,
                true,
                same -> groups(same.stream(), one -> one.setting().split("=", 2)[0])
                        .map(FindingList::summary));
    }

    private static String section(
            List<Finding> findings, boolean affectingJobs, Function<List<Finding>, Stream<String>> lines) {
        return groups(findings.stream().filter(one -> one.affectsJobs() == affectingJobs), Finding::reason)
                .flatMap(same -> Stream.concat(
                        lines.apply(same), Stream.of("    " + same.get(0).reason())))
                .map(line -> line + "\n")
                .collect(Collectors.joining(
                        "", affectingJobs ? "Not carried over, or not exactly:\n" : "Not needed:\n", ""));
    }

    private static Stream<List<Finding>> groups(Stream<Finding> findings, Function<Finding, String> by) {
        return findings.collect(Collectors.groupingBy(by, LinkedHashMap::new, Collectors.toList())).values().stream();
    }

    private static String line(Finding one) {
        return one.place() + ": " + one.subject() + ": " + one.setting();
    }

    private static String summary(List<Finding> same) {
        List<String> others = same.stream()
                .skip(1)
                .map(one -> one.subject() + ": " + one.setting())
                .toList();
        return line(same.get(0))
                + (others.size() > OTHERS_NAMED_MAX
                        ? ", and " + others.size() + " more"
                        : others.stream().map(other -> "; " + other).collect(Collectors.joining()));
    }
}

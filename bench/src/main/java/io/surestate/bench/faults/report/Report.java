package io.surestate.bench.faults.report;

import io.surestate.bench.faults.check.Checker;
import io.surestate.bench.faults.history.Event;
import io.surestate.bench.faults.history.Event.Fault;
import io.surestate.bench.faults.history.Event.Repeated;
import io.surestate.bench.faults.history.Event.Started;
import io.surestate.bench.faults.history.Event.TaskRun;
import io.surestate.bench.faults.history.Event.WatchCompacted;
import io.surestate.bench.faults.history.Event.Watched;
import io.surestate.bench.faults.history.Event.Write;
import io.surestate.bench.faults.history.History;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Prints the verdict on histories, and their outages. */
public final class Report {
    private static final int VIOLATIONS_SHOWN = 10;
    private static final Duration GOAL = Duration.ofSeconds(10);

    private Report() {}

    /** Returns whether every property holds in every history. */
    public static boolean print(Map<Path, History> histories, PrintWriter out) {
        boolean correct = true;
        for (Map.Entry<Path, History> one : histories.entrySet()) {
            out.printf("%n%s: %s%n", one.getKey(), contents(one.getValue()));
            correct &= printVerdict(Checker.check(one.getValue()), out);
        }
        Outages outages = new Outages(List.copyOf(histories.values()));
        if (!outages.kinds().isEmpty()) {
            printOutages(outages, out);
        }
        out.flush();
        return correct;
    }

    private static void printOutages(Outages outages, PrintWriter out) {
        out.printf("%n%-24s %6s %9s %10s %10s%n", "KIND", "FAULTS", "MEDIAN s", "LONGEST s", "OVER 10 s");
        for (String kind : outages.kinds()) {
            out.printf(
                    Locale.ROOT,
                    "%-24s %6d %9.1f %10.1f %10d%n",
                    kind,
                    outages.count(kind),
                    outages.medianSeconds(kind),
                    outages.longestSeconds(kind),
                    outages.countOver(kind, GOAL));
        }
        printAvailability(new Availability(outages, Availability.CAUSES), out);
    }

    private static void printAvailability(Availability availability, PrintWriter out) {
        if (!availability.isMeasured()) {
            out.printf("%nThe availability needs every kind that hits a leader or a follower.%n");
            return;
        }
        String row = "%-24s %17.0f%n";
        out.printf("%n%-24s %17s%n", "CAUSE", "DOWNTIME s / YEAR");
        Availability.CAUSES.forEach(
                cause -> out.printf(Locale.ROOT, row, cause.name(), availability.failoverSeconds(cause)));
        out.printf(Locale.ROOT, row, "two servers down", availability.noQuorumSeconds());
        out.printf(Locale.ROOT, row, "total", availability.downtimeSeconds());
        out.printf(Locale.ROOT, "Availability: %.4f %%%n", availability.percent());
    }

    private static String contents(History history) {
        List<Fault> faults = history.all(Fault.class);
        return String.format(
                Locale.ROOT,
                "seed %d, %d simulated nodes, %d faults (%d more without effect), %d rounds of overlapping faults, "
                        + "%d writes, %d repeats, %d reads, %d progress marks, "
                        + "%d task processes, %d watched revisions, %d watches compacted",
                history.first(Started.class).map(Started::seed).orElse(0L),
                history.first(Started.class).map(Started::simulatedNodes).orElse(0),
                faults.stream().filter(Fault::counts).count(),
                faults.stream().filter(fault -> fault.evidence().isEmpty()).count(),
                history.rounds().stream()
                        .filter(round -> round.stream().filter(Fault::counts).count() > 1)
                        .count(),
                history.all(Write.class).size(),
                history.all(Repeated.class).size(),
                history.all(Event.Read.class).size(),
                history.all(Event.WatchProgress.class).size(),
                history.all(TaskRun.class).size(),
                history.all(Watched.class).size(),
                history.all(WatchCompacted.class).size());
    }

    private static boolean printVerdict(Map<String, List<String>> verdict, PrintWriter out) {
        verdict.forEach((property, violations) -> {
            out.printf(
                    "  %-26s %s%n",
                    property, violations.isEmpty() ? "holds" : "VIOLATED " + violations.size() + " times");
            violations.stream().limit(VIOLATIONS_SHOWN).forEach(violation -> out.println("    " + violation));
        });
        return verdict.values().stream().allMatch(List::isEmpty);
    }
}

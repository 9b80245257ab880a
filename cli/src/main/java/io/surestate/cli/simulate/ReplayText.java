package io.surestate.cli.simulate;

import io.surestate.api.Words;
import io.surestate.sim.site.ReplayedJob;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Words the figures and notes of replays. Pure. */
final class ReplayText {

    private static final int PROBLEMS_SHOWN_MAX = 5;

    private ReplayText() {}

    static String time(double seconds) {
        if (seconds >= 3_600) {
            return String.format(Locale.ROOT, "%.1fh", seconds / 3_600);
        }
        return seconds >= 600 ? Math.round(seconds / 60) + "m" : Math.round(seconds) + "s";
    }

    static String percent(double share) {
        return String.format(Locale.ROOT, "%.1f%%", 100 * share);
    }

    /** Returns a note for each of the most frequent causes for which these jobs did not run. */
    static List<String> problems(Stream<ReplayedJob> jobs) {
        return jobs
                .filter(job -> !job.problem().isEmpty())
                .collect(Collectors.groupingBy(ReplayedJob::problem, TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(PROBLEMS_SHOWN_MAX)
                .map(problem -> Words.counted(problem.getValue(), "job") + " not run: " + problem.getKey())
                .toList();
    }

    static String notes(List<String> notes) {
        return notes.stream().map(note -> "  (" + note + ")\n").collect(Collectors.joining());
    }
}

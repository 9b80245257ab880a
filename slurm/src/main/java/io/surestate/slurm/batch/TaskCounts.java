package io.surestate.slurm.batch;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Computes numbers per node, and handles Slurm's notation for them: {@code 8(x3),4}. */
public final class TaskCounts {
    private static final Pattern RUN = Pattern.compile("([0-9]{1,9})(?:\\(x([0-9]{1,6})\\))?");

    private TaskCounts() {}

    /** Divides tasks evenly; the first nodes get the remainder. */
    public static List<Integer> distribute(int tasks, int nodes) {
        return IntStream.range(0, nodes)
                .mapToObj(node -> tasks / nodes + (node < tasks % nodes ? 1 : 0))
                .toList();
    }

    public static String format(List<Integer> counts) {
        List<String> runs = new ArrayList<>();
        int start = 0;
        for (int end = 1; end <= counts.size(); end++) {
            if (end == counts.size() || !counts.get(end).equals(counts.get(start))) {
                runs.add(counts.get(start) + (end - start > 1 ? "(x" + (end - start) + ")" : ""));
                start = end;
            }
        }
        return String.join(",", runs);
    }

    public static List<Integer> parse(String text) {
        return RUN.matcher(text)
                .results()
                .flatMap(run -> Collections.nCopies(
                        run.group(2) == null ? 1 : Integer.parseInt(run.group(2)), Integer.valueOf(run.group(1)))
                        .stream())
                .toList();
    }
}

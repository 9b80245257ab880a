package io.surestate.cli.nodetest;

import io.surestate.command.output.Ages;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.IntStream;

/**
 * Finds faulty nodes by rounds of runs in pairs. A good run clears both nodes. Every other node then runs with one that was cleared,
 * and is faulty at its second bad run. Pure; not thread-safe.
 */
final class PairSearch {
    /** Rounds of changing partners while no node has passed. */
    private static final int BLIND_ROUNDS_MAX = 3;

    private static final int SLOW_FACTOR = 2;
    /** Start-up alone can differ by less than this. */
    private static final long SLOW_MILLIS_MIN = 5_000;

    /** The share of the median bandwidth below which a run is slow. */
    private static final double BANDWIDTH_SHARE_MIN = 0.8;

    /** The result of a run, or of a node. */
    enum Result {
        PASSED,
        FAILED,
        SLOW,
        /** The job did not start. */
        NOT_TESTED,
        /** Only of a node: it failed, but never beside a node that passed. */
        UNDECIDED;

        boolean isBad() {
            return this == FAILED || this == SLOW;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** Two nodes that run the command together. */
    record Pair(String first, String second) {
        String other(String node) {
            return node.equals(first) ? second : first;
        }
    }

    /** One job; its name is empty if none was submitted. The bandwidth is what it printed, in GB/s. */
    record Run(Pair pair, String job, Result result, long millis, OptionalDouble bandwidth, String reason) {
        Run asSlow(String why) {
            return new Run(pair, job, Result.SLOW, millis, bandwidth, why);
        }

        String bandwidthNote() {
            return bandwidth.isPresent() ? ", " + speed(bandwidth.getAsDouble()) : "";
        }
    }

    private final List<String> nodes;
    private final Map<String, List<Run>> runs = new LinkedHashMap<>();
    private final Map<String, Result> decided = new LinkedHashMap<>();
    private final List<Long> times = new ArrayList<>();
    private final List<Double> bandwidths = new ArrayList<>();
    private int rounds;

    PairSearch(List<String> nodes) {
        this.nodes = List.copyOf(nodes);
    }

    /** The pairs of the next round, which share no node; empty = the search is over. */
    List<Pair> next() {
        List<String> partners =
                new ArrayList<>(nodes.stream().filter(this::hasPassed).toList());
        if (partners.isEmpty()) {
            return blind();
        }
        List<Pair> pairs = new ArrayList<>();
        for (String node : nodes) {
            if (!decided.containsKey(node) && !partners.isEmpty()) {
                List<String> before =
                        runs(node).stream().map(run -> run.pair().other(node)).toList();
                String partner = partners.stream()
                        .filter(one -> !before.contains(one))
                        .findFirst()
                        .orElse(partners.get(0));
                partners.remove(partner);
                pairs.add(new Pair(node, partner));
            }
        }
        return pairs;
    }

    /** A round of a round-robin tournament, so no pair comes twice. The first pairs neighbors; of an odd number, one node sits out. */
    private List<Pair> blind() {
        int seats = nodes.size() + nodes.size() % 2;
        if (rounds >= Math.min(BLIND_ROUNDS_MAX, seats - 1)) {
            return List.of();
        }
        List<Integer> circle = new ArrayList<>();
        IntStream.range(0, seats / 2).forEach(i -> circle.add(2 * i));
        IntStream.range(0, seats / 2).forEach(i -> circle.add(seats - 1 - 2 * i));
        Collections.rotate(circle.subList(1, seats), rounds);
        return IntStream.range(0, seats / 2)
                .filter(i -> Math.max(circle.get(i), circle.get(seats - 1 - i)) < nodes.size())
                .mapToObj(i -> new Pair(nodes.get(circle.get(i)), nodes.get(circle.get(seats - 1 - i))))
                .toList();
    }

    /** Takes the runs of a round, and returns them with those marked that were far slower than the median so far. */
    List<Run> add(List<Run> round) {
        rounds++;
        round.stream().filter(run -> run.result() == Result.PASSED).forEach(run -> times.add(run.millis()));
        Collections.sort(times);
        round.forEach(run -> run.bandwidth().ifPresent(bandwidths::add));
        Collections.sort(bandwidths);
        for (String node : nodes) {
            // An early run may only now turn out to be slow, and then it clears nobody.
            runs.computeIfPresent(
                    node,
                    (same, own) ->
                            new ArrayList<>(own.stream().map(this::judged).toList()));
            if (runs(node).stream().noneMatch(run -> run.result() == Result.PASSED)) {
                decided.remove(node, Result.PASSED);
            }
        }
        List<Run> judged = round.stream().map(this::judged).toList();
        for (Run run : judged) {
            boolean withPartner = hasPassed(run.pair().second());
            for (String node : List.of(run.pair().first(), run.pair().second())) {
                runs.computeIfAbsent(node, first -> new ArrayList<>()).add(run);
                if (run.result() == Result.PASSED) {
                    decided.put(node, Result.PASSED);
                }
            }
            long bad = runs(run.pair().first()).stream()
                    .filter(one -> one.result().isBad())
                    .count();
            if (withPartner && (run.result() == Result.NOT_TESTED || bad > 1)) {
                decided.putIfAbsent(run.pair().first(), run.result());
            }
        }
        return judged;
    }

    private Run judged(Run run) {
        if (run.result() != Result.PASSED) {
            return run;
        }
        // Half the bandwidth never doubles the time of a job, which includes its start.
        if (run.bandwidth().isPresent()) {
            double own = run.bandwidth().getAsDouble();
            double usual = bandwidths.get(bandwidths.size() / 2);
            if (own < BANDWIDTH_SHARE_MIN * usual) {
                return run.asSlow("its bus bandwidth was " + speed(own) + ", and the median is " + speed(usual));
            }
        }
        long median = times.get((times.size() - 1) / 2);
        return run.millis() > Math.max(SLOW_FACTOR * median, median + SLOW_MILLIS_MIN)
                ? run.asSlow("it took " + Ages.length(run.millis()) + ", and the median is " + Ages.length(median))
                : run;
    }

    private static String speed(double gigabytesPerSecond) {
        return String.format(Locale.ROOT, "%.4g GB/s", gigabytesPerSecond);
    }

    private boolean hasPassed(String node) {
        return decided.get(node) == Result.PASSED;
    }

    Result result(String node) {
        boolean failed = runs(node).stream().anyMatch(run -> run.result().isBad());
        return decided.getOrDefault(node, failed ? Result.UNDECIDED : Result.NOT_TESTED);
    }

    List<Run> runs(String node) {
        return List.copyOf(runs.getOrDefault(node, List.of()));
    }
}

package io.surestate.cli.nodetest;

import io.surestate.command.output.Ages;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds faulty nodes by rounds of runs in pairs. A good run clears both nodes. Every other node then runs with one that was cleared,
 * and is faulty at its second bad run. Among few peers each pair may have had a slow node, so they also change partners.
 * Pure; not thread-safe.
 */
final class PairSearch {
    /** Rounds of changing partners while no node has passed. */
    private static final int BLIND_ROUNDS_MAX = 3;

    private static final int SLOW_FACTOR = 2;
    /** Start-up alone can differ by less than this. */
    private static final long SLOW_MILLIS_MIN = 5_000;

    /** The share of the median bandwidth below which a run is slow. */
    private static final double BANDWIDTH_SHARE_MIN = 0.8;

    /** A run of two peers is also slow below this share of the best run of their peers, since most runs may be slow. */
    private static final double BEST_SHARE_MIN = 0.6;

    /** Up to this many peers change partners although they have passed. */
    private static final int FEW_PEERS = 8;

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
        boolean has(String node) {
            return node.equals(first) || node.equals(second);
        }

        String other(String node) {
            return node.equals(first) ? second : first;
        }
    }

    /** One job; its name is empty if none was submitted. The bandwidth is what it printed, in GB/s. */
    record Run(Pair pair, String job, Result result, long millis, OptionalDouble bandwidth, String reason) {
        Run asSlow(String why) {
            return new Run(pair, job, Result.SLOW, millis, bandwidth, why);
        }

        boolean isComplete() {
            return result == Result.PASSED || result == Result.SLOW;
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
    private final Map<String, List<String>> peers = new LinkedHashMap<>();
    private final Map<List<String>, Double> bestOfPeers = new LinkedHashMap<>();
    private final OptionalDouble minBandwidth;
    private int rounds;

    /** Nodes with equal keys are peers. A minimum, in GB/s, replaces the comparison of bandwidths with each other. */
    PairSearch(List<String> nodes, Function<String, Object> peerKey, OptionalDouble minBandwidth) {
        this.nodes = List.copyOf(nodes);
        this.minBandwidth = minBandwidth;
        nodes.stream()
                .collect(Collectors.groupingBy(peerKey))
                .values()
                .forEach(group -> group.forEach(node -> peers.put(node, group)));
    }

    /** The pairs of the next round, which share no node; empty = the search is over. */
    List<Pair> next() {
        List<String> partners =
                new ArrayList<>(nodes.stream().filter(this::hasPassed).toList());
        if (partners.isEmpty()) {
            return blind(nodes, rounds);
        }
        List<Pair> pairs = new ArrayList<>();
        for (String node : nodes) {
            if (!decided.containsKey(node)) {
                partner(node, partners).ifPresent(partner -> {
                    partners.remove(partner);
                    pairs.add(new Pair(node, partner));
                });
            }
        }
        return pairs.isEmpty() && minBandwidth.isEmpty() ? crossChecks() : pairs;
    }

    /** Prefers a new partner. If a peer has passed, the node waits for a peer. */
    private Optional<String> partner(String node, List<String> free) {
        Set<String> passedPeers = peersOf(node).stream().filter(this::hasPassed).collect(Collectors.toSet());
        return free.stream()
                .filter(one -> passedPeers.isEmpty() || passedPeers.contains(one))
                .min(Comparator.comparing(one -> haveMet(node, one)));
    }

    /** Returns the next new pairs within each small group of peers. */
    private List<Pair> crossChecks() {
        List<Pair> pairs = new ArrayList<>();
        for (List<String> group : bestOfPeers.keySet()) {
            List<String> passed = group.stream().filter(this::hasPassed).toList();
            if (passed.size() <= FEW_PEERS) {
                IntStream.range(0, BLIND_ROUNDS_MAX)
                        .mapToObj(round -> blind(passed, round).stream()
                                .filter(pair -> !haveMet(pair.first(), pair.second()))
                                .toList())
                        .filter(round -> !round.isEmpty())
                        .findFirst()
                        .ifPresent(pairs::addAll);
            }
        }
        return pairs;
    }

    private boolean haveMet(String node, String other) {
        return runs(node).stream().anyMatch(run -> run.pair().has(other));
    }

    /** A round of a round-robin tournament, so no pair comes twice. The first pairs neighbors; of an odd number, one node sits out. */
    private static List<Pair> blind(List<String> nodes, int round) {
        int seats = nodes.size() + nodes.size() % 2;
        if (round >= Math.min(BLIND_ROUNDS_MAX, seats - 1)) {
            return List.of();
        }
        List<Integer> circle = new ArrayList<>();
        IntStream.range(0, seats / 2).forEach(i -> circle.add(2 * i));
        IntStream.range(0, seats / 2).forEach(i -> circle.add(seats - 1 - 2 * i));
        Collections.rotate(circle.subList(1, seats), round);
        return IntStream.range(0, seats / 2)
                .filter(i -> Math.max(circle.get(i), circle.get(seats - 1 - i)) < nodes.size())
                .mapToObj(i -> new Pair(nodes.get(circle.get(i)), nodes.get(circle.get(seats - 1 - i))))
                .toList();
    }

    /** Takes the runs of a round, and returns them with those marked that were far slower than the median so far. */
    List<Run> add(List<Run> round) {
        rounds++;
        // Cross-checks stay out of the medians, where they would favor the hardware that has few nodes.
        List<Run> counted =
                round.stream().filter(run -> !hasPassed(run.pair().first())).toList();
        counted.stream().filter(run -> run.result() == Result.PASSED).forEach(run -> times.add(run.millis()));
        Collections.sort(times);
        counted.forEach(run -> run.bandwidth().ifPresent(bandwidths::add));
        Collections.sort(bandwidths);
        for (Run run : round) {
            if (arePeers(run.pair())) {
                run.bandwidth()
                        .ifPresent(own -> bestOfPeers.merge(peersOf(run.pair().first()), own, Math::max));
            }
        }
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
            Optional<String> missed = missedBandwidth(run.pair(), own);
            if (missed.isPresent()) {
                return run.asSlow("its bus bandwidth was " + speed(own) + ", and " + missed.get());
            }
        } else if (minBandwidth.isPresent()) {
            return new Run(
                    run.pair(),
                    run.job(),
                    Result.NOT_TESTED,
                    run.millis(),
                    run.bandwidth(),
                    "it printed no bus bandwidth to compare with --min-bandwidth");
        }
        long median = times.get((times.size() - 1) / 2);
        return run.millis() > Math.max(SLOW_FACTOR * median, median + SLOW_MILLIS_MIN)
                ? run.asSlow("it took " + Ages.length(run.millis()) + ", and the median is " + Ages.length(median))
                : run;
    }

    private Optional<String> missedBandwidth(Pair pair, double own) {
        if (minBandwidth.isPresent()) {
            return own < minBandwidth.getAsDouble()
                    ? Optional.of("--min-bandwidth is " + speed(minBandwidth.getAsDouble()))
                    : Optional.empty();
        }
        double usual = bandwidths.get(bandwidths.size() / 2);
        if (own < BANDWIDTH_SHARE_MIN * usual) {
            return Optional.of("the median is " + speed(usual));
        }
        double best = arePeers(pair) ? bestOfPeers.getOrDefault(peersOf(pair.first()), own) : own;
        return own < BEST_SHARE_MIN * best ? Optional.of("its peers reach " + speed(best)) : Optional.empty();
    }

    private List<String> peersOf(String node) {
        return peers.getOrDefault(node, List.of());
    }

    private boolean arePeers(Pair pair) {
        return peersOf(pair.first()).contains(pair.second());
    }

    /** Returns what the node's speed was compared with. Only a run without it can show that it is slow. */
    Baseline baseline(String node) {
        boolean measured = runs(node).stream().anyMatch(run -> run.bandwidth().isPresent());
        if (minBandwidth.isPresent()) {
            return measured ? Baseline.EXPECTED : Baseline.NOTHING;
        }
        List<Run> others = runs.values().stream()
                .flatMap(List::stream)
                .filter(run -> run.isComplete() && !run.pair().has(node))
                .toList();
        if (others.isEmpty() || runs(node).stream().noneMatch(Run::isComplete)) {
            return Baseline.NOTHING;
        }
        return measured && others.stream().anyMatch(run -> run.bandwidth().isPresent())
                ? Baseline.PEERS
                : Baseline.RUN_TIMES;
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

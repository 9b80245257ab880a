package io.surestate.scheduler.cluster.rules;

import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts how often each check was exercised and violated, over any number of clusters. */
final class Findings {
    private static final int SEEDS_LISTED = 40;
    private static final int EXAMPLES = 12;
    private static final double[] RATIOS = {1, 1.1, 1.25, 1.5, 2, 4, Double.POSITIVE_INFINITY};

    private final Map<Check, Tally> tallies = new EnumMap<>(Check.class);
    private final Map<Corner, Integer> corners = new EnumMap<>(Corner.class);
    private final int[] ratios = new int[RATIOS.length];
    private final Map<Extra, Integer> extras = new EnumMap<>(Extra.class);
    private long seed;
    private int clusters;

    private static final class Tally {
        final Set<Long> seeds = new LinkedHashSet<>();
        long exercised;
        final TreeSet<String> shortest =
                new TreeSet<>(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));

        void describe(String violation) {
            shortest.add(violation);
            if (shortest.size() > EXAMPLES) {
                shortest.pollLast();
            }
        }
    }

    /** Returns the findings for one cluster, before it has run. */
    static Findings of(long seed) {
        Findings findings = new Findings();
        findings.seed = seed;
        findings.clusters = 1;
        return findings;
    }

    void add(Findings other) {
        other.tallies.forEach((check, theirs) -> {
            Tally tally = tally(check);
            tally.exercised += theirs.exercised;
            tally.seeds.addAll(theirs.seeds);
            theirs.shortest.forEach(tally::describe);
        });
        other.corners.forEach((corner, count) -> corners.merge(corner, count, Integer::sum));
        other.extras.forEach((extra, count) -> extras.merge(extra, count, Integer::sum));
        Arrays.setAll(ratios, bucket -> ratios[bucket] + other.ratios[bucket]);
        clusters += other.clusters;
    }

    /** Counts a check that had something to judge. Only its first violation in a cluster is described. */
    void check(Check check, boolean holds, Supplier<String> description) {
        Tally tally = tally(check);
        tally.exercised++;
        if (!holds && tally.seeds.add(seed)) {
            tally.describe("seed " + seed + " violates rule " + check.rule + ", " + check + ": " + description.get());
        }
    }

    /** Counts a check, and describes a violation with the history and the state. */
    void check(Check check, Model model, boolean holds, Supplier<String> description) {
        check(check, holds, () -> description.get() + "\n" + Descriptions.of(model));
    }

    /** Counts a check whose rule has kept a taker from what it could have had otherwise. */
    void exercised(Check check) {
        tally(check).exercised++;
    }

    /** Returns whether a violation lies in this corner, and then counts the cluster. */
    boolean excuses(Corner corner, boolean applies) {
        if (applies) {
            corners.put(corner, 1);
        }
        return applies;
    }

    /** Counts the cluster if this extra has had a part in a decision. */
    void decided(Extra extra, BooleanSupplier has) {
        if (!extras.containsKey(extra) && has.getAsBoolean()) {
            extras.put(extra, 1);
        }
    }

    void harm(long harm, long least) {
        int bucket = 0;
        while (harm > least * RATIOS[bucket] && bucket < RATIOS.length - 1) {
            bucket++;
        }
        ratios[bucket]++;
    }

    private Tally tally(Check check) {
        return tallies.computeIfAbsent(check, first -> new Tally());
    }

    List<Check> unexercised() {
        return Stream.of(Check.values())
                .filter(check -> tally(check).exercised == 0)
                .toList();
    }

    List<Extra> idleExtras() {
        return Stream.of(Extra.values())
                .filter(extra -> !extras.containsKey(extra))
                .toList();
    }

    /** Returns the corners that have excused more clusters than their ceilings allow. */
    List<Corner> overused() {
        return corners.keySet().stream()
                .filter(corner -> corners.getOrDefault(corner, 0) > corner.ceiling(clusters))
                .toList();
    }

    List<Check> violated() {
        return Stream.of(Check.values())
                .filter(check -> !tally(check).seeds.isEmpty())
                .toList();
    }

    /** Returns the shortest violations of each check. */
    String examples() {
        return violated().stream()
                .flatMap(check -> tally(check).shortest.stream())
                .collect(Collectors.joining("\n\n"));
    }

    String summary() {
        StringBuilder text = new StringBuilder(
                String.format(Locale.ROOT, "RULE %-40s %9s %8s  FIRST SEEDS%n", "CHECK", "EXERCISED", "CLUSTERS"));
        for (Check check : Check.values()) {
            Tally tally = tally(check);
            text.append(String.format(
                    Locale.ROOT,
                    "%4d %-40s %9d %8d  %s%n",
                    check.rule,
                    check,
                    tally.exercised,
                    tally.seeds.size(),
                    tally.seeds.stream()
                            .limit(SEEDS_LISTED)
                            .map(String::valueOf)
                            .collect(Collectors.joining(" "))));
        }
        text.append("Harm over least harm, up to");
        for (int i = 0; i < RATIOS.length; i++) {
            text.append("  ").append(RATIOS[i]).append(": ").append(ratios[i]);
        }
        return text.append("\nClusters: " + clusters + "\nExtras: " + extras + "\nExcused: " + corners)
                .toString();
    }
}

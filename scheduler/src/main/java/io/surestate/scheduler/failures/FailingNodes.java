package io.surestate.scheduler.failures;

import io.surestate.api.v1.FailingNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Names the nodes on which attempts fail too often. An attempt is expected to fail as often as those of its user and size do on other
 * nodes. A likelihood ratio tests whether a node raises these odds, and the user who adds most to it is left out. Once a node is named,
 * its attempts no longer count against the nodes that shared them. A long healthy past would hide a node that has just broken, so the
 * test is repeated on the newer half of all attempts, on the newest quarter, and so on. Single use.
 */
public final class FailingNodes {
    /** This bounds the chance that a cluster of healthy nodes has one named, once for all attempts and once for the shorter windows. */
    private static final double FALSE_ALARM = 0.01;

    /** These are the factors by which a node is suspected to raise the odds of a failure. */
    private static final double[] FACTORS = {2, 4, 8, 16, 64, 256};

    private static final double[] LOG_FACTORS =
            DoubleStream.of(FACTORS).map(Math::log).toArray();

    /** The rate of a wider group weighs as much as this many attempts of a narrower one. */
    private static final double PRIOR_ATTEMPTS = 4;

    private static final int NODES_MAX = 100;
    private static final int WINDOW_ATTEMPTS_MIN = 16;
    private static final int JOBS_SHOWN = 5;

    private final Map<String, List<Attempt>> byNode = new TreeMap<>();
    private final Map<Group, Count> all = new LinkedHashMap<>();
    private final Set<String> named = new TreeSet<>();

    /** An empty user stands for all users, and a size class of 0 for all sizes. */
    private record Group(String user, int sizeClass) {
        /** Returns the groups to which the attempts of this user and size belong, the widest first. */
        List<Group> withWider() {
            return List.of(new Group("", sizeClass), new Group(user, 0), this);
        }

        /** Groups are looked up millions of times, and the generated methods are slow until the JVM has optimized them. */
        @Override
        public int hashCode() {
            return 31 * user.hashCode() + sizeClass;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Group group && sizeClass == group.sizeClass && user.equals(group.user);
        }
    }

    private record Count(int attempts, int failures) {
        static final Count NONE = new Count(0, 0);

        Count plus(Count other) {
            return new Count(attempts + other.attempts, failures + other.failures);
        }
    }

    private record Evidence(double logRatio, FailingNode node) {}

    private FailingNodes(List<Attempt> attempts) {
        for (Attempt attempt : attempts) {
            attempt.nodes()
                    .forEach(node -> byNode.computeIfAbsent(node, first -> new ArrayList<>())
                            .add(attempt));
        }
        add(all, byGroup(attempts), 1);
    }

    /** Returns the nodes, by the length of the window that shows them and then by their evidence. The attempts are the newest first. */
    public static List<FailingNode> of(List<Attempt> attempts) {
        FailingNodes whole = new FailingNodes(attempts);
        double threshold = Math.log(whole.byNode.size() / FALSE_ALARM);
        List<FailingNode> found = whole.find(threshold);
        int[] windows = IntStream.iterate(attempts.size() / 2, size -> size >= WINDOW_ATTEMPTS_MIN, size -> size / 2)
                .toArray();
        for (int size : windows) {
            Set<String> known = found.stream().map(FailingNode::getNode).collect(Collectors.toCollection(TreeSet::new));
            List<Attempt> newest = attempts.stream()
                    .limit(size)
                    .filter(attempt -> attempt.nodes().stream().noneMatch(known::contains))
                    .toList();
            found.addAll(new FailingNodes(newest).find(threshold + Math.log(windows.length)));
        }
        return found.stream().limit(NODES_MAX).toList();
    }

    private static Map<Group, Count> byGroup(List<Attempt> attempts) {
        Map<Group, Count> counts = new LinkedHashMap<>();
        attempts.forEach(attempt -> counts.merge(
                new Group(attempt.user(), attempt.sizeClass()), new Count(1, attempt.failed() ? 1 : 0), Count::plus));
        return counts;
    }

    private static void add(Map<Group, Count> sums, Map<Group, Count> counts, int sign) {
        counts.forEach((narrowest, count) -> narrowest
                .withWider()
                .forEach(group ->
                        sums.merge(group, new Count(sign * count.attempts(), sign * count.failures()), Count::plus)));
    }

    private List<FailingNode> find(double threshold) {
        List<FailingNode> found = new ArrayList<>();
        List<String> candidates = List.copyOf(byNode.keySet());
        while (found.size() < NODES_MAX) {
            // A node with less than half of the evidence does not get the rest by the removal of another.
            List<Evidence> ranked = candidates.stream()
                    .filter(node -> !named.contains(node))
                    .map(this::evidence)
                    .filter(evidence -> evidence.logRatio() > threshold / 2)
                    .sorted(Comparator.comparingDouble(Evidence::logRatio).reversed())
                    .toList();
            if (ranked.isEmpty() || ranked.get(0).logRatio() < threshold) {
                break;
            }
            FailingNode worst = ranked.get(0).node();
            found.add(worst);
            add(all, byGroup(attemptsOn(worst.getNode())), -1);
            named.add(worst.getNode());
            candidates =
                    ranked.stream().map(evidence -> evidence.node().getNode()).toList();
        }
        return found;
    }

    private List<Attempt> attemptsOn(String node) {
        return byNode.getOrDefault(node, List.of()).stream()
                .filter(attempt -> named.isEmpty() || attempt.nodes().stream().noneMatch(named::contains))
                .toList();
    }

    private Evidence evidence(String node) {
        List<Attempt> attempts = attemptsOn(node);
        Map<Group, Count> own = new LinkedHashMap<>();
        Map<Group, Count> alike = byGroup(attempts);
        add(own, alike, 1);
        Map<String, double[]> logRatios = new TreeMap<>();
        double expected = 0;
        for (Map.Entry<Group, Count> entry : alike.entrySet()) {
            Group group = entry.getKey();
            Count count = entry.getValue();
            Group size = new Group("", group.sizeClass());
            // An attempt says nothing if no other of its size ran elsewhere.
            if (all.getOrDefault(size, Count.NONE).equals(own.get(size))) {
                continue;
            }
            double rate = rateElsewhere(group, own);
            expected += count.attempts() * rate;
            double[] ofUser = logRatios.computeIfAbsent(group.user(), first -> new double[FACTORS.length]);
            for (int i = 0; i < FACTORS.length; i++) {
                ofUser[i] +=
                        count.failures() * LOG_FACTORS[i] - count.attempts() * Math.log(1 - rate + rate * FACTORS[i]);
            }
        }
        List<Attempt> failed = attempts.stream().filter(Attempt::failed).toList();
        return new Evidence(
                withoutStrongestUser(logRatios.values()),
                FailingNode.newBuilder()
                        .setNode(node)
                        .setAttempts(attempts.size())
                        .setFailures(failed.size())
                        .setExpectedFailures(expected)
                        .setUsers((int)
                                failed.stream().map(Attempt::user).distinct().count())
                        .addAllJobUids(failed.stream()
                                .map(Attempt::jobUid)
                                .distinct()
                                .limit(JOBS_SHOWN)
                                .toList())
                        .build());
    }

    private double rateElsewhere(Group narrowest, Map<Group, Count> own) {
        double rate = 0.5;
        for (Group group : narrowest.withWider()) {
            Count everywhere = all.getOrDefault(group, Count.NONE);
            Count here = own.getOrDefault(group, Count.NONE);
            double narrower = (everywhere.failures() - here.failures() + PRIOR_ATTEMPTS * rate)
                    / (everywhere.attempts() - here.attempts() + PRIOR_ATTEMPTS);
            // A user's small jobs must not make the failures of a large one look rare.
            rate = group.sizeClass() == 0 ? Math.max(rate, narrower) : narrower;
        }
        return rate;
    }

    private static double withoutStrongestUser(Collection<double[]> logRatios) {
        return IntStream.range(0, FACTORS.length)
                .mapToDouble(i -> logRatios.stream()
                                .mapToDouble(ofUser -> ofUser[i])
                                .sum()
                        - logRatios.stream().mapToDouble(ofUser -> ofUser[i]).reduce(0, Math::max))
                .max()
                .orElseThrow();
    }
}

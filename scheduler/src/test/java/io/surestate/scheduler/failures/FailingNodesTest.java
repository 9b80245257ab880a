package io.surestate.scheduler.failures;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.FailingNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates 1,000 nodes and 40 users, each with a rate of failures from 2 % to 20 % that grows with the size of a gang. */
class FailingNodesTest {
    private static final int NODES = 1_000;
    private static final int USERS = 40;
    private static final int[] SIZES = {1, 1, 1, 1, 1, 2, 2, 4, 4, 8, 16, 64};

    /** Gangs get neighbouring nodes, as packing gives them. An attempt on a planted node fails with this further chance. */
    private static List<Attempt> history(Random random, int count, Set<String> planted, double chance) {
        double[] rates = random.doubles(USERS, 0.02, 0.2).toArray();
        List<Attempt> attempts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int user = random.nextInt(USERS);
            int size = SIZES[random.nextInt(SIZES.length)];
            int first = random.nextInt(NODES - size + 1);
            List<String> nodes = IntStream.range(first, first + size)
                    .mapToObj(node -> "n" + node)
                    .toList();
            boolean failed = random.nextDouble() < rates[user] + 0.003 * size
                    || (!Collections.disjoint(nodes, planted) && random.nextDouble() < chance);
            attempts.add(new Attempt("j" + i, "u" + user, nodes, failed));
        }
        return attempts;
    }

    private static Set<String> plant(Random random) {
        return random.ints(0, NODES)
                .distinct()
                .limit(10)
                .mapToObj(node -> "n" + node)
                .collect(Collectors.toSet());
    }

    private static List<String> named(List<Attempt> attempts) {
        return FailingNodes.of(attempts).stream().map(FailingNode::getNode).toList();
    }

    @ParameterizedTest
    @CsvSource({"0.9, 8000", "0.5, 20000", "0.25, 70000"})
    @Tag("scheduling")
    @Tag("smoke")
    void findsNineOfTenPlantedNodes(double chance, int count) {
        int found = 0;
        int blamed = 0;
        IntSummaryStatistics failures = new IntSummaryStatistics();
        for (int seed = 0; seed < 5; seed++) {
            Random random = new Random(seed);
            Set<String> planted = plant(random);
            for (FailingNode node : FailingNodes.of(history(random, count, planted, chance))) {
                found += planted.contains(node.getNode()) ? 1 : 0;
                blamed += planted.contains(node.getNode()) ? 0 : 1;
                failures.accept(node.getFailures());
            }
        }
        System.out.printf(
                Locale.ROOT,
                "chance %.2f, %d attempts: %d of 50 found, %d blamed wrongly, %.0f failures on each%n",
                chance,
                count,
                found,
                blamed,
                failures.getAverage());

        assertThat(found).isGreaterThanOrEqualTo(45);
        assertThat(blamed).isLessThanOrEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void blamesNoNodeForTheBrokenJobsOfOneUser(int seed) {
        Random random = new Random(seed);
        List<Attempt> attempts = history(random, 20_000, Set.of(), 0);
        // All jobs of one user fail, and a broken array of another fails on the few nodes that it keeps freeing.
        attempts.replaceAll(one -> new Attempt(
                one.jobUid(),
                one.user(),
                one.nodes(),
                one.failed() || one.user().equals("u0")));
        IntStream.range(0, 2_000).forEach(i -> attempts.add(new Attempt("array", "u1", List.of("n" + i % 4), true)));

        assertThat(named(attempts)).isEmpty();
    }

    @Test
    void aClusterOfOneNodeOrWithoutHistoryHasNothingToCompare() {
        assertThat(named(List.of())).isEmpty();
        assertThat(named(IntStream.range(0, 300)
                        .mapToObj(i -> new Attempt("j", "u" + i % 3, List.of("n"), i % 3 > 0))
                        .toList()))
                .isEmpty();
    }

    /** Each of ten nodes has 1,000 earlier attempts, of which one in 20 failed. The newest ones fail on the broken nodes. */
    private static List<Attempt> afterHealthyPast(int brokenNodes, int failures) {
        Random random = new Random(1);
        return IntStream.range(0, 10 * (1_000 + failures))
                .mapToObj(i -> new Attempt(
                        "j" + i,
                        "u" + random.nextInt(8),
                        List.of("n" + i % 10),
                        random.nextInt(20) == 0 || (i % 10 < brokenNodes && i / 10 < failures)))
                .toList();
    }

    @Test
    void aHealthyPastDoesNotHideANodeThatHasJustBroken() {
        assertThat(named(afterHealthyPast(1, 12))).containsExactly("n0");
    }

    @Test
    void anOutageOfAllNodesNamesNone() {
        assertThat(named(afterHealthyPast(10, 12))).isEmpty();
    }
}

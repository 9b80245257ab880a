package io.surestate.scheduler.cluster.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the seven rules of the queue on small random clusters, against exhaustive search. {@code -Drules.seeds=100000} makes a long
 * run, and {@code -Drules.only=17,42} repeats some clusters. {@code -Drules.learning=100} gives all of them the queue that learns, see {@link Driver.Mode}.
 */
class QueueRulesTest {
    private static final int SEEDS_DEFAULT = 200;

    @Test
    @Tag("slow")
    void theRulesHoldOnRandomClusters() {
        long[] seeds = seeds();
        Findings findings = checkAll(false, seeds);
        if (seeds.length >= SEEDS_DEFAULT) {
            assertThat(findings.unexercised())
                    .as("checks that had nothing to judge")
                    .isEmpty();
        }
    }

    @Test
    @Tag("scheduling")
    void theRulesHoldWhenCheckpointsTieJobsToTheirNodes() {
        checkAll(true, seeds());
    }

    /** A change of the generators makes these ordinary clusters, so a fault also needs a test of its own. */
    @Test
    @Tag("slow")
    void theRulesHoldOnClustersWithRareSituations() {
        checkAll(
                false, 5057, 5131, 5667, 5967, 6236, 7106, 7564, 7792, 8567, 9158, 9196, 9697, 10463, 11387, 12720,
                12941, 13263, 14244, 15721, 15815, 15930, 16272, 22405, 23304, 26000, 28443, 29389, 29533, 31939, 32315,
                34898, 40045, 43283, 48456, 56288, 60154, 69414, 71677, 75995, 83853, 84431, 87162, 89488, 92213, 94499,
                98397, 99240, 115124, 119276, 208329, 208741, 210901, 211349, 213002, 214502, 217239, 220211, 312868,
                313163, 317930, 320058, 405135, 407714);
    }

    private static Findings checkAll(boolean localCheckpoints, long... seeds) {
        Findings findings = new Findings();
        for (long seed : seeds) {
            findings.begin(seed);
            check(new Dice(seed), localCheckpoints, findings);
        }
        String report = findings.examples() + "\n\n" + findings.summary();
        System.out.println(report);
        assertThat(findings.violated()).withFailMessage(() -> report).isEmpty();
        return findings;
    }

    private static long[] seeds() {
        long first = Long.getLong("rules.first", 1);
        String only = System.getProperty("rules.only", "");
        return only.isEmpty()
                ? LongStream.range(first, first + Integer.getInteger("rules.seeds", SEEDS_DEFAULT))
                        .toArray()
                : Stream.of(only.split(",")).mapToLong(Long::parseLong).toArray();
    }

    private static void check(Dice dice, boolean localCheckpoints, Findings findings) {
        Scenario scenario = new ScenarioGenerator(dice, localCheckpoints).generate();
        Driver driver = scenario.begin(new Judge(findings));
        try {
            play(scenario, driver, findings);
            probe(scenario, driver, dice, findings);
            findings.check(Check.PLANS_ARE_COMMITTED_AND_END, true, () -> "");
        } catch (RuntimeException failure) {
            findings.check(
                    Check.PLANS_ARE_COMMITTED_AND_END,
                    Model.of(driver),
                    false,
                    () -> failure + " at "
                            + Stream.of(failure.getStackTrace()).limit(8).toList());
        }
    }

    private static void play(Scenario scenario, Driver driver, Findings findings) {
        Optional<IndependenceRule> independence =
                scenario.parts().size() > 1 ? Optional.of(new IndependenceRule(findings, scenario)) : Optional.empty();
        for (Scenario.Event event : scenario.events()) {
            event.action().accept(driver);
            driver.pause();
            independence.ifPresent(rule -> rule.check(event, driver));
        }
    }

    /** These checks cost as much as the whole scenario, so each cluster gets only some of them. */
    private static void probe(Scenario scenario, Driver driver, Dice dice, Findings findings) {
        SameWorkRule sameWork = new SameWorkRule(findings, driver, scenario.jobs(), dice);
        if (dice.percent(35)) {
            sameWork.checkArray();
        } else if (dice.percent(40)) {
            sameWork.checkOrderOfGroups();
        } else {
            sameWork.checkLostNode();
        }
        ReasonRule reasons = new ReasonRule(findings, driver, dice);
        if (dice.percent(40)) {
            reasons.checkNewJob(scenario.jobs().next());
        } else {
            reasons.checkWaitingJob();
        }
    }
}

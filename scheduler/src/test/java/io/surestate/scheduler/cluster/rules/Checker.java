package io.surestate.scheduler.cluster.rules;

import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Plays the cluster of a seed, and judges it by all rules. */
final class Checker {
    /** A run without the memory costs more than all the other checks of a cluster. */
    private static final int MEMORY_RULE_EVERY = Integer.getInteger("rules.memoryEvery", 4);

    private Checker() {}

    /** Checks the clusters of these seeds, on all cores. */
    static Findings checkAll(LongStream seeds) {
        return seeds.parallel()
                .mapToObj(seed -> check(seed, Defect.NONE))
                .collect(Findings::new, Findings::add, Findings::add);
    }

    static Findings check(long seed, Defect defect) {
        Dice dice = new Dice(seed);
        Findings findings = Findings.of(seed);
        Scenario scenario = new ScenarioGenerator(dice, new ExtraGenerator(seed), defect).generate();
        Driver driver = scenario.begin(new Judge(findings));
        try {
            play(scenario, driver, findings);
            if (seed % MEMORY_RULE_EVERY == 0) {
                MemoryRule.check(findings, scenario, driver);
            }
            if (seed % 2 == 1) {
                new SlowStopRule(findings).check(scenario);
            }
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
        return findings;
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

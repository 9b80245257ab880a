package io.surestate.sim.sizing;

import io.surestate.log.v1.Outcome;
import io.surestate.scheduler.sizing.MemoryRule;
import io.surestate.scheduler.sizing.RulePolicy;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** A bandit: learns only the waste of the rule that it chose, tries each rule once, and then a random one for a tenth of the tasks. */
final class EpsilonGreedy implements RulePolicy {
    private static final List<MemoryRule> RULES = List.of(MemoryRule.values());
    private static final double EPSILON = 0.1;

    private final RandomGenerator random;
    private final double[] meanWaste = new double[RULES.size()];
    private final int[] tries = new int[RULES.size()];
    private int chosen;

    EpsilonGreedy(RandomGenerator random) {
        this.random = random;
    }

    @Override
    public MemoryRule rule() {
        return RULES.get(chosen);
    }

    @Override
    public void learn(Function<MemoryRule, Outcome> outcomes) {
        tries[chosen]++;
        meanWaste[chosen] += (outcomes.apply(rule()).waste() - meanWaste[chosen]) / tries[chosen];
        chosen = random.nextDouble() < EPSILON ? random.nextInt(RULES.size()) : best();
    }

    private int best() {
        int best = 0;
        for (int rule = 0; rule < RULES.size(); rule++) {
            if (tries[rule] == 0) {
                return rule;
            }
            if (meanWaste[rule] < meanWaste[best]) {
                best = rule;
            }
        }
        return best;
    }
}

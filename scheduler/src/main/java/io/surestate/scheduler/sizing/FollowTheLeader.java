package io.surestate.scheduler.sizing;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Follows the rule with the least discounted regret, its waste beyond that of the best rule for each task. A finished task shows what every rule would have cost, so none needs exploring. */
public final class FollowTheLeader implements RulePolicy {
    private static final List<MemoryRule> RULES = List.of(MemoryRule.values());
    private static final double DISCOUNT = 0.99;

    /** By this factor another rule must beat the first, so that a few lucky tasks change nothing. */
    private static final double MARGIN = 2.5;

    private final double[] regret = new double[RULES.size()];

    @Override
    public MemoryRule rule() {
        int best = 0;
        double least = regret[0] / MARGIN;
        for (int rule = 1; rule < regret.length; rule++) {
            if (regret[rule] < least) {
                best = rule;
                least = regret[rule];
            }
        }
        return RULES.get(best);
    }

    @Override
    public void learn(ToDoubleFunction<MemoryRule> waste) {
        double[] now = RULES.stream().mapToDouble(waste).toArray();
        double least = Arrays.stream(now).min().orElse(0);
        for (int rule = 0; rule < regret.length; rule++) {
            regret[rule] = DISCOUNT * regret[rule] + now[rule] - least;
        }
    }
}

package io.surestate.scheduler.sizing;

import io.surestate.log.v1.Outcome;
import java.util.List;
import java.util.function.Function;

/**
 * Follows the rule with the least discounted regret, its waste beyond that of the best rule for each task. A finished task shows what every rule
 * would have cost, so none needs exploring. A retry costs a user more than its memory, so only rules that have shown few retries compete.
 */
public final class FollowTheLeader implements RulePolicy {
    private static final List<MemoryRule> RULES = List.of(MemoryRule.values());
    private static final double DISCOUNT = 0.99;
    /** Another rule must beat the first by this factor, so that a few lucky tasks change nothing. */
    private static final double MARGIN = 2.5;

    private static final double RETRIED_SHARE_MAX = 0.04;
    /** These retries count against every rule, so that none competes before it has sized a dozen tasks. */
    private static final double ASSUMED_RETRIES = 0.5;

    private final double[] regret = new double[RULES.size()];
    private final double[] retries = new double[RULES.size()];
    private double tasks;

    @Override
    public MemoryRule rule() {
        MemoryRule best = MemoryRule.CAUTIOUS;
        double least = Double.POSITIVE_INFINITY;
        for (int rule = 0; rule < RULES.size(); rule++) {
            double cost = rule == 0 ? regret[rule] / MARGIN : regret[rule];
            if (cost < least && retries[rule] + ASSUMED_RETRIES <= RETRIED_SHARE_MAX * tasks) {
                best = RULES.get(rule);
                least = cost;
            }
        }
        return best;
    }

    @Override
    public void learn(Function<MemoryRule, Outcome> outcomes) {
        List<Outcome> now = RULES.stream().map(outcomes).toList();
        double least = now.stream().mapToDouble(Outcome::waste).min().orElse(0);
        for (int rule = 0; rule < RULES.size(); rule++) {
            regret[rule] = DISCOUNT * regret[rule] + now.get(rule).waste() - least;
            retries[rule] = DISCOUNT * retries[rule] + (now.get(rule).retried() ? 1 : 0);
        }
        tasks = DISCOUNT * tasks + 1;
    }
}

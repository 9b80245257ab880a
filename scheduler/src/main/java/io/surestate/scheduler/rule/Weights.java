package io.surestate.scheduler.rule;

import com.google.common.collect.Maps;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.RuleWeight;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rule weights for one job type. Immutable.
 *
 * @param byRule the enabled rules
 * @param nearWithDevices whether gangs with devices are close together, which holds unless an operator turns {@code near} off
 */
public record Weights(Map<Rule, Integer> byRule, boolean nearWithDevices, BandwidthOrder bandwidth) {
    public Weights {
        EnumMap<Rule, Integer> counting = new EnumMap<>(Rule.class);
        counting.putAll(byRule);
        counting.values().removeIf(weight -> weight <= 0);
        byRule = Collections.unmodifiableMap(counting);
    }

    /** Returns the default weights, overridden by the operator's. Unknown rules of later versions are ignored. */
    static Weights of(JobType type, List<RuleWeight> said) {
        EnumMap<Rule, Integer> weights = new EnumMap<>(Rule.class);
        for (Rule rule : Rule.values()) {
            weights.put(rule, rule.weight(type));
        }
        said.forEach(one -> Rule.named(one.getRule()).ifPresent(rule -> weights.put(rule, one.getWeight())));
        return new Weights(
                weights,
                said.stream().noneMatch(one -> one.getRule().equals(Rule.NEAR.word()) && one.getWeight() == 0),
                weights.getOrDefault(Rule.BANDWIDTH, 0) > 0 ? BandwidthOrder.MOST_FIRST : BandwidthOrder.ANY);
    }

    public Weights with(BandwidthOrder order) {
        return new Weights(byRule, nearWithDevices, order);
    }

    public int of(Rule rule) {
        return byRule.getOrDefault(rule, 0);
    }

    public boolean counts(Rule rule) {
        return of(rule) > 0;
    }

    /** Returns only what ranks single nodes: the weights of pressure, and the order of bandwidth. */
    public Weights ofPressure() {
        return new Weights(Maps.filterKeys(byRule, Rule::isPressure), false, bandwidth);
    }

    /** Returns the penalty of a node with these pressure signals. */
    public int penalty(Set<Rule> pressure) {
        int sum = 0;
        for (Rule sign : pressure) {
            sum += of(sign);
        }
        return sum;
    }
}

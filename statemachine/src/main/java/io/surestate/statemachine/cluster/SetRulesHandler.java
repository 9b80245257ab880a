package io.surestate.statemachine.cluster;

import io.surestate.api.Names;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.RuleWeight;
import io.surestate.api.v1.TypeRules;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.SetRules;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import java.util.Optional;
import java.util.TreeMap;

/** Stores the weights of placement rules per job type. The scheduler defines the rules. */
public final class SetRulesHandler {
    public Outcome decide(StateTransaction txn, SetRules command) {
        return problem(command.getRules(), txn.state().meta().getFeatureLevel())
                .map(message -> Outcomes.rejected(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, message))
                .orElseGet(() -> set(txn, command));
    }

    private static Optional<String> problem(TypeRules requested, int featureLevel) {
        boolean hasInference = featureLevel >= FeatureLevels.JOB_TYPES;
        if (requested.getType() == JobType.JOB_TYPE_UNSPECIFIED
                || requested.getType() == JobType.UNRECOGNIZED
                || (requested.getType() == JobType.JOB_TYPE_INFERENCE && !hasInference)) {
            return Optional.of(Names.message(
                    "type",
                    "",
                    hasInference
                            ? "AI_TRAINING, HPC, BATCH, SERVICE or INFERENCE"
                            : "AI_TRAINING, HPC, BATCH or SERVICE"));
        }
        for (RuleWeight one : requested.getWeightsList()) {
            Optional<String> name = Names.labelProblem("rule", one.getRule());
            if (name.isPresent()) {
                return name;
            }
            if (one.getWeight() < 0 || one.getWeight() > SchedulingLimits.RULE_WEIGHT_MAX) {
                return Optional.of(Names.message(
                        one.getRule(), Integer.toString(one.getWeight()), "0 to " + SchedulingLimits.RULE_WEIGHT_MAX));
            }
        }
        return Optional.empty();
    }

    private static Outcome set(StateTransaction txn, SetRules command) {
        ClusterMeta meta = txn.state().meta();
        JobType type = command.getRules().getType();
        TreeMap<Integer, TypeRules> rules = new TreeMap<>();
        meta.getRulesList().forEach(known -> rules.put(known.getTypeValue(), known));
        TreeMap<String, RuleWeight> weights = new TreeMap<>();
        if (!command.getReset() && rules.containsKey(type.getNumber())) {
            rules.get(type.getNumber()).getWeightsList().forEach(one -> weights.put(one.getRule(), one));
        }
        command.getRules().getWeightsList().forEach(one -> weights.put(one.getRule(), one));
        if (weights.size() > SchedulingLimits.RULES_PER_TYPE_MAX) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                    "rules",
                    Integer.toString(weights.size()),
                    "at most " + SchedulingLimits.RULES_PER_TYPE_MAX);
        }
        if (weights.isEmpty()) {
            rules.remove(type.getNumber());
        } else {
            rules.put(
                    type.getNumber(),
                    TypeRules.newBuilder()
                            .setType(type)
                            .addAllWeights(weights.values())
                            .build());
        }
        ClusterMeta done =
                meta.toBuilder().clearRules().addAllRules(rules.values()).build();
        txn.add(new Change.MetaPut(done));
        return Outcomes.meta(done);
    }
}

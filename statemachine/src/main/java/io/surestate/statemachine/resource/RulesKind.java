package io.surestate.statemachine.resource;

import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.PlacementRules;
import io.surestate.api.v1.RuleWeight;
import io.surestate.api.v1.TypeRules;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The weights of placement rules, by job type. The server checks the names of the rules, which the scheduler defines. */
public final class RulesKind extends MetadataKind<PlacementRules> {
    private static final String PREFIX = "JOB_TYPE_";
    private static final List<String> TYPES = List.of("AI_TRAINING", "HPC", "BATCH", "SERVICE", "INFERENCE");

    RulesKind() {
        super(KindCase.RULES, PlacementRules.class, PlacementRules.parser(), PlacementRules::getType, TYPES.size());
    }

    @Override
    public PlacementRules admit(PlacementRules requested) {
        if (!TYPES.contains(requested.getType())) {
            throw new InvalidResourceException(
                    Names.message("type", requested.getType(), "one of " + String.join(", ", TYPES)));
        }
        if (requested.getWeightsCount() == 0) {
            throw new InvalidResourceException(
                    "weights: none (expected: at least one; for the defaults, ssctl delete rules " + requested.getType()
                            + ")");
        }
        require(Ranges.problem("weights", requested.getWeightsCount(), 1, SchedulingLimits.RULES_PER_TYPE_MAX));
        SortedMap<String, Integer> weights = new TreeMap<>();
        for (RuleWeight one : requested.getWeightsList()) {
            require(Names.labelProblem("weights", one.getRule()));
            require(Ranges.problem("weights." + one.getRule(), one.getWeight(), 0, SchedulingLimits.RULE_WEIGHT_MAX));
            weights.put(one.getRule(), one.getWeight());
        }
        PlacementRules.Builder admitted = PlacementRules.newBuilder().setType(requested.getType());
        weights.forEach(
                (rule, weight) -> admitted.addWeightsBuilder().setRule(rule).setWeight(weight));
        return admitted.build();
    }

    @Override
    Stream<PlacementRules> read(ClusterMeta meta) {
        return meta.getRulesList().stream()
                .map(row -> PlacementRules.newBuilder()
                        .setType(row.getType().name().substring(PREFIX.length()))
                        .addAllWeights(row.getWeightsList())
                        .build());
    }

    @Override
    void write(ClusterMeta.Builder meta, Collection<PlacementRules> objects) {
        meta.clearRules();
        objects.stream()
                .map(object -> TypeRules.newBuilder()
                        .setType(JobType.valueOf(PREFIX + object.getType()))
                        .addAllWeights(object.getWeightsList())
                        .build())
                .sorted(Comparator.comparingInt(TypeRules::getTypeValue))
                .forEach(meta::addRules);
    }
}

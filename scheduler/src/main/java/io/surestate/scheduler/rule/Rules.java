package io.surestate.scheduler.rule;

import io.surestate.api.v1.JobType;
import io.surestate.api.v1.TypeRules;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The rules of every type of job. Immutable. */
public record Rules(Map<JobType, Weights> byType) {
    /** These are the defaults of a new cluster. */
    public static final Rules STANDARD = with(List.of());

    public Rules {
        byType = Collections.unmodifiableMap(new EnumMap<>(byType));
    }

    /** Returns the cluster's settings, with defaults for the other job types. */
    public static Rules of(List<TypeRules> said) {
        return said.isEmpty() ? STANDARD : with(said);
    }

    private static Rules with(List<TypeRules> said) {
        EnumMap<JobType, Weights> byType = new EnumMap<>(JobType.class);
        for (JobType type : JobType.values()) {
            byType.put(type, Weights.of(type, List.of()));
        }
        said.forEach(rules -> byType.put(rules.getType(), Weights.of(rules.getType(), rules.getWeightsList())));
        if (byType.values().stream().anyMatch(weights -> weights.counts(Rule.BANDWIDTH))) {
            byType.computeIfPresent(
                    JobType.JOB_TYPE_BATCH,
                    (type, batch) -> batch.counts(Rule.BANDWIDTH) ? batch : batch.with(BandwidthOrder.MOST_LAST));
        }
        return new Rules(byType);
    }

    /** Returns the rules for a cluster whose nodes have equal bandwidth. Equal requests of different types then stay equal shapes. */
    public Rules ignoringBandwidth() {
        EnumMap<JobType, Weights> ignoring = new EnumMap<>(byType);
        ignoring.replaceAll((type, weights) -> weights.with(BandwidthOrder.ANY));
        return new Rules(ignoring);
    }

    public Weights of(JobType type) {
        return Optional.ofNullable(byType.get(type)).orElseThrow();
    }

    /** Returns whether the rule counts for any type. */
    public boolean count(Rule rule) {
        return byType.values().stream().anyMatch(weights -> weights.counts(rule));
    }
}

package io.surestate.server.subsystem.job;

import io.surestate.api.AgentFeatures;
import io.surestate.api.field.NeededLevel;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.decision.FeatureLevels;

/** Finds the feature level that a job needs. Each field declares its own, so only new uses of older fields are listed here. Pure. */
public final class JobLevels {
    private JobLevels() {}

    public static int neededBy(JobSpec spec) {
        return Math.max(NeededLevel.forServers(spec).level(), ofNewUses(spec));
    }

    private static int ofNewUses(JobSpec spec) {
        if (spec.getDependencies().getAfterList().stream().anyMatch(entry -> entry.contains("+"))) {
            return FeatureLevels.DEPENDENCY_OPTIONS;
        }
        if (spec.getGroupsList().stream()
                .map(TaskGroup::getTopology)
                .anyMatch(topology ->
                        topology.getSliceTasks() > 0 && !topology.getSpread().isEmpty())) {
            return FeatureLevels.SLICES_OF_NODES;
        }
        return spec.getGroupsList().stream()
                        .anyMatch(group -> AgentFeatures.usedBy(spec, group).isPresent())
                ? FeatureLevels.REGISTRY_IMAGES
                : FeatureLevels.FIRST;
    }
}

package io.surestate.command.cluster;

import io.surestate.api.field.NeededLevel;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.JobPatch;
import io.surestate.command.CliException;
import io.surestate.statemachine.decision.FeatureLevels;

/** Refuses a request that has fields which the cluster's servers would ignore while they report success. */
public record ClusterLevel(int level) {
    public static ClusterLevel of(ClusterMeta meta) {
        return new ClusterLevel(meta.getFeatureLevel());
    }

    public void requireJobChanges() {
        require(FeatureLevels.JOB_CHANGES, "to change a time limit or priority");
    }

    public void requireFor(JobPatch patch) {
        require(
                Math.max(FeatureLevels.ELEMENT_CHANGES, NeededLevel.ofPatch(patch)),
                "to change more than a time limit or priority");
    }

    public void require(int needed, String purpose) {
        if (level < needed) {
            throw CliException.refused(
                    "feature level: " + level + " (expected: " + needed + " " + purpose + "; see ssctl cluster level)");
        }
    }
}

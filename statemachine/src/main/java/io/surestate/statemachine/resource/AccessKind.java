package io.surestate.statemachine.resource;

import io.surestate.api.v1.AccessPolicy;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.JobVisibility;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.ClusterState;

/** The one object that names the operators among Unix logins, and says whose jobs a member sees. */
public final class AccessKind extends ResourceKind<AccessPolicy> {
    AccessKind() {
        super(KindCase.ACCESS, AccessPolicy.class, AccessPolicy.parser(), AccessPolicy::getName, 1);
    }

    /** The policy in effect. */
    public AccessPolicy of(ClusterState state) {
        return in(state).getOrDefault(MetadataKind.SINGLETON, AccessPolicy.getDefaultInstance());
    }

    @Override
    public AccessPolicy admit(AccessPolicy policy) {
        MetadataKind.requireSingleton(policy.getName());
        if (policy.getJobVisibility() == JobVisibility.UNRECOGNIZED) {
            throw new InvalidResourceException("jobVisibility: unknown (expected: ALL, TENANT or OWN)");
        }
        AccessPolicy.Builder admitted = AccessPolicy.newBuilder()
                .setName(MetadataKind.SINGLETON)
                .setJobVisibility(
                        policy.getJobVisibility() == JobVisibility.JOB_VISIBILITY_UNSPECIFIED
                                ? JobVisibility.JOB_VISIBILITY_ALL
                                : policy.getJobVisibility());
        if (policy.getOperators().getSerializedSize() > 0) {
            admitted.setOperators(UnixMembersAdmission.admit("operators", policy.getOperators()));
        }
        return admitted.build();
    }

    @Override
    public int level() {
        return FeatureLevels.MEMBERS;
    }

    @Override
    public boolean isAdminOnly() {
        return true;
    }
}

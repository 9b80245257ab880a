package io.surestate.server.subsystem.job;

import io.surestate.api.Destination;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NetworkPolicy;
import io.surestate.api.v1.Tenant;
import io.surestate.server.api.Problems;
import io.surestate.statemachine.state.ClusterState;
import java.util.LinkedHashSet;
import java.util.Set;

/** Decides at submission whether a job is isolated, so that all its tasks and attempts agree. Pure. */
final class NetworkAdmission {
    private NetworkAdmission() {}

    /** The job with its own policy and those of its tenant and that tenant's ancestors, validated. */
    static Job admit(ClusterState state, Job job) {
        boolean isolate = job.getSpec().getNetwork().getIsolate();
        Set<String> allow = new LinkedHashSet<>(job.getSpec().getNetwork().getAllowList());
        for (Tenant tenant : state.policy().ancestry(job.getTenant())) {
            isolate |= tenant.getNetwork().getIsolate();
            allow.addAll(tenant.getNetwork().getAllowList());
        }
        NetworkPolicy policy = NetworkPolicy.newBuilder()
                .setIsolate(isolate)
                .addAllAllow(allow)
                .build();
        Problems.require(Destination.problem(policy));
        JobSpec.Builder spec = job.getSpec().toBuilder();
        return job.toBuilder()
                .setSpec(isolate ? spec.setNetwork(policy) : spec.clearNetwork())
                .build();
    }
}

package io.surestate.server.subsystem.job;

import io.surestate.api.Names;
import io.surestate.api.limits.PoolLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.server.api.Problems;
import java.util.List;

/** Validates the node pools that a job names. Pure. */
final class PoolNames {
    private PoolNames() {}

    /** A group without pools of its own gets the job's. */
    static void admit(JobSpec.Builder spec) {
        List<String> ofJob = admit("pools", spec.getPoolsList());
        spec.clearPools().addAllPools(ofJob);
        for (TaskGroup.Builder group : spec.getGroupsBuilderList()) {
            List<String> own = admit("groups." + group.getName() + ".pools", group.getPoolsList());
            group.clearPools().addAllPools(own.isEmpty() ? ofJob : own);
        }
    }

    private static List<String> admit(String field, List<String> names) {
        Problems.range(field, names.size(), 0, PoolLimits.POOLS_PER_JOB_MAX);
        names.forEach(name -> Problems.require(Names.labelProblem(field, name)));
        return names.stream().distinct().sorted().toList();
    }
}

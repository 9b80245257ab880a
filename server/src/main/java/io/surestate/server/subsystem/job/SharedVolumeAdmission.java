package io.surestate.server.subsystem.job;

import io.surestate.api.Names;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.SharedVolume;
import io.surestate.api.v1.TaskGroup;
import io.surestate.server.api.Problems;

/** Checks a job's {@code sharedVolume}, and copies it into the request of each group, where the scheduler reads it. Pure. */
final class SharedVolumeAdmission {
    private SharedVolumeAdmission() {}

    static void admit(JobSpec.Builder spec) {
        SharedVolume volume = spec.getSharedVolume();
        if (spec.hasSharedVolume()) {
            Problems.require(Names.subdomainProblem("sharedVolume.pool", volume.getPool()));
            Problems.range("sharedVolume.size (bytes)", volume.getBytes(), 1, LedgerLimits.CONSUMABLE_AMOUNT_MAX);
        }
        for (TaskGroup.Builder group : spec.getGroupsBuilderList()) {
            if (spec.hasSharedVolume()) {
                group.getResourcesBuilder().setSharedVolume(volume);
            } else if (group.getResources().hasSharedVolume()) {
                group.getResourcesBuilder().clearSharedVolume();
            }
        }
    }
}

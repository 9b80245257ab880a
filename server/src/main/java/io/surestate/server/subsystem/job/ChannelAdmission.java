package io.surestate.server.subsystem.job;

import io.surestate.api.Names;
import io.surestate.api.Supernodes;
import io.surestate.api.v1.JobSpec;
import io.surestate.server.api.Problems;
import io.surestate.statemachine.state.ImexChannels;

/** Checks a job's {@code imexChannel}, and requires one NVLink domain of the job. Pure. */
final class ChannelAdmission {
    private ChannelAdmission() {}

    static void admit(JobSpec.Builder spec) {
        String name = spec.getImexChannel();
        if (name.isEmpty()) {
            return;
        }
        Problems.require(Names.labelProblem("imexChannel", name));
        if (spec.getGroupsList().stream().noneMatch(ImexChannels::areUsedBy)) {
            throw Problems.invalid(Names.message("imexChannel", name, "only in a job that asks for GPUs"));
        }
        if (spec.getRegionsCount() > 0) {
            throw Problems.invalid(
                    Names.message("imexChannel", name, "none with regions, since a channel is in one cluster"));
        }
        String within = spec.getTopology().getWithin();
        if (!within.isEmpty() && !within.equals(Supernodes.NVLINK)) {
            throw Problems.invalid(Names.message("topology.within", within, "nvlink or none, with imexChannel"));
        }
        spec.getTopologyBuilder().setWithin(Supernodes.NVLINK);
    }
}

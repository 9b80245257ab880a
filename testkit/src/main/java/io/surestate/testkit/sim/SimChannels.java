package io.surestate.testkit.sim;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import java.util.Random;

/** Makes the jobs that share named IMEX channels. */
final class SimChannels {
    static final int JOBS = 10;

    private static final int NAMES = 2;

    private SimChannels() {}

    static boolean areUsed(SimSettings settings) {
        return settings.has(SimFeature.IMEX_CHANNELS) && settings.has(SimFeature.NAMED_CHANNELS);
    }

    /** Returns the job with a first group of one or two small GPU tasks. */
    static Job withGpus(Job plain) {
        Job.Builder job = plain.toBuilder();
        TaskGroup.Builder group = job.getSpecBuilder().getGroupsBuilder(0);
        group.setCount(Math.min(2, group.getCount()))
                .getResourcesBuilder()
                .setCpuMillicores(250)
                .clearDevices()
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(1);
        return job.build();
    }

    /** Gives the job one of the names, if it fits a domain. Each job must fit the hardware, and a domain may have a single node. */
    static Job named(Job job, SimSettings settings, Random random) {
        TaskGroup first = job.getSpec().getGroups(0);
        int places = first.getCount() + GroupSize.spares(first);
        boolean wholeNodes = job.getSpec().getGroupsList().stream().anyMatch(TaskGroup::getExclusive);
        if (first.getResources().getDevicesCount() == 0
                || places > settings.devicesPerAgent()
                || (wholeNodes && GroupSize.places(job.getSpec()) > 1)) {
            return job;
        }
        Job.Builder named = job.toBuilder();
        named.getSpecBuilder().setImexChannel("cache-" + random.nextInt(NAMES));
        return named.build();
    }
}

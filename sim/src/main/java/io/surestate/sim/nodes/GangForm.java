package io.surestate.sim.nodes;

import io.surestate.api.Names;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Topology;

/**
 * How a traced job becomes a gang: a training job with one task per accelerator and no other resources.
 *
 * @param pack level to pack gangs into; empty = the scheduler's default
 * @param required whether packing is mandatory for gangs that fit in one domain
 */
public record GangForm(String pack, boolean required) {
    static final String GROUP = "rank";

    private static final String TENANT = "simulated";

    /** Accelerators of the widest job that a cluster can take. */
    public static int widest(GangCluster cluster) {
        return Math.min(JobLimits.TASKS_PER_GROUP_MAX, cluster.total());
    }

    /** Returns a job of this many GPUs that asks for no domain. */
    public static Job.Builder onGpus(int gpus) {
        return new GangForm("", false).job("", DeviceKind.DEVICE_KIND_GPU, gpus, 0).toBuilder();
    }

    Job job(String name, DeviceKind kind, int accelerators, int mostFree) {
        Topology topology = Topology.newBuilder()
                .setPack(pack)
                .setRequired(required && accelerators <= mostFree)
                .build();
        TaskGroup.Builder group = TaskGroup.newBuilder()
                .setName(GROUP)
                .setCount(accelerators)
                .setTopology(topology)
                .setResources(Resources.newBuilder()
                        .addDevices(DeviceRequest.newBuilder().setKind(kind).setCount(1)));
        return Job.newBuilder()
                .setName(name)
                .setTenant(TENANT)
                .setSpec(JobSpec.newBuilder()
                        .setType(JobType.JOB_TYPE_AI_TRAINING)
                        .setScheduler(Names.SCHEDULER_DEFAULT)
                        .addGroups(group))
                .build();
    }
}

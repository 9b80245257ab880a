package io.surestate.sim.site;

import io.surestate.api.Names;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.Collection;

/** Turns recorded jobs into those that a replay submits. Pure. */
final class Submissions {

    /** Beyond this no node is large enough, and nothing overflows. */
    private static final int AMOUNT_MAX = 1 << 30;

    private final Collection<JobClass> classes;
    private final boolean hasPartitions;
    private final boolean hasQos;
    private final boolean countsMemory;

    Submissions(ClusterState state, boolean countsMemory) {
        this.classes = ResourceKinds.JOB_CLASS.in(state).values();
        this.hasPartitions = classes.stream().anyMatch(one -> !one.getQos());
        this.hasQos = classes.stream().anyMatch(JobClass::getQos);
        this.countsMemory = countsMemory;
    }

    /** Returns the job as its user asked for it, as far as that was recorded. */
    Job of(RecordedJob recorded, int index) {
        RecordedJob.Request request = recorded.request();
        return request.spec()
                .map(JobSpec::toBuilder)
                .map(spec -> named(recorded.owner(), request.defaultMemory() ? withDefaultMemory(spec) : spec, index))
                .orElseGet(() -> asGranted(recorded, index));
    }

    /** Returns the job with the classes and the time limit that it had. */
    Job asGranted(RecordedJob recorded, int index) {
        RecordedJob.Owner owner = recorded.owner();
        JobSpec.Builder spec =
                recorded.request().spec().map(JobSpec::toBuilder).orElseGet(() -> ofAmounts(recorded.request()));
        return named(
                owner,
                spec.setJobClass(owner.partition())
                        .setQos(owner.qos())
                        .setTimeLimitMillis(recorded.request().timeLimit())
                        .clearMinTimeLimitMillis(),
                index);
    }

    /** As with sbatch, the default of the first partition applies. */
    private JobSpec.Builder withDefaultMemory(JobSpec.Builder spec) {
        String first = spec.getJobClass().split(",", -1)[0];
        classes.stream()
                .filter(one ->
                        first.isEmpty() ? one.getIsDefault() : one.getName().equals(first))
                .mapToLong(JobClass::getDefaultMemoryPerCpuBytes)
                .filter(bytes -> bytes > 0)
                .forEach(bytes -> spec.getGroupsBuilderList()
                        .forEach(group -> group.getResourcesBuilder()
                                .setMemoryBytes(bytes * ((group.getResources().getCpuMillicores() + 999) / 1_000))));
        return spec;
    }

    /** Classes that the rules do not have at all are left out, as sbatch does. */
    private Job named(RecordedJob.Owner owner, JobSpec.Builder spec, int index) {
        return Job.newBuilder()
                .setName("j" + index)
                .setTenant(owner.account().isEmpty() ? "default" : Names.ofAccount(owner.account()))
                .setPrincipal(owner.user())
                .setSpec(spec.setScheduler(Names.SCHEDULER_DEFAULT)
                        .setJobClass(hasPartitions ? spec.getJobClass() : "")
                        .setQos(hasQos ? spec.getQos() : ""))
                .build();
    }

    /** Returns a job that has started as the queue learns from it. One that ran on counts as cancelled, so that only its usage does. */
    Job until(long timeMillis, RecordedJob recorded, int index) {
        long end = recorded.start() + recorded.run();
        return asGranted(recorded, index).toBuilder()
                .setStatus(JobStatus.newBuilder()
                        .setPhase(end <= timeMillis ? JobPhase.JOB_PHASE_SUCCEEDED : JobPhase.JOB_PHASE_CANCELLED)
                        .setAttempt(1)
                        .setAllocatedMillis(recorded.start())
                        .setFinishedMillis(Math.min(end, timeMillis)))
                .build();
    }

    /** Such a job takes equal shares of as many nodes as it had. */
    private JobSpec.Builder ofAmounts(RecordedJob.Request request) {
        JobSpec.Builder spec = JobSpec.newBuilder().setType(JobType.JOB_TYPE_BATCH);
        TaskGroup.Builder group = spec.addGroupsBuilder().setName("main").setCount(request.nodes());
        if (request.nodes() > 1) {
            group.getTopologyBuilder().setSpread("node");
        }
        Resources.Builder share = group.getResourcesBuilder()
                .setCpuMillicores(1_000 * each(Math.round(request.cpus()), request))
                .setMemoryBytes(countsMemory ? each(request.memoryBytes() >> 20, request) << 20 : 0);
        if (request.gpus() > 0) {
            share.addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setCount((int) each(request.gpus(), request))
                    .setShareMilli(1_000);
        }
        return spec;
    }

    private static long each(long amount, RecordedJob.Request request) {
        return Math.min(AMOUNT_MAX, (amount + request.nodes() - 1) / request.nodes());
    }
}

package io.surestate.api;

import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.TaskGroup;

/** Defines what remains of a job in a list with {@code brief}. Servers cut jobs down to that, and clients know which columns it serves. */
public final class BriefJobs {
    private BriefJobs() {}

    /** Returns the job with what a line of a queue shows of its spec. Its only variable is the partition that its script named. */
    public static Job of(Job job) {
        JobSpec whole = job.getSpec();
        JobSpec.Builder spec = JobSpec.newBuilder()
                .setType(whole.getType())
                .setScheduler(whole.getScheduler())
                .setPriority(whole.getPriority())
                .setHeld(whole.getHeld())
                .setJobClass(whole.getJobClass())
                .setQos(whole.getQos())
                .setTimeLimitMillis(whole.getTimeLimitMillis())
                .setNotBeforeMillis(whole.getNotBeforeMillis())
                .setDeadlineMillis(whole.getDeadlineMillis());
        if (JobTypes.effective(whole) != whole.getType()) {
            spec.getClassificationBuilder().setType(JobTypes.effective(whole));
        }
        if (whole.hasArray()) {
            spec.setArray(whole.getArray());
        }
        if (whole.hasDependencies()) {
            spec.setDependencies(whole.getDependencies());
        }
        for (Label note : whole.getAnnotationsList()) {
            if (SlurmAnnotations.PUBLIC.contains(note.getKey())) {
                spec.addAnnotations(note);
            }
        }
        for (TaskGroup group : whole.getGroupsList()) {
            spec.addGroups(of(group));
        }
        return job.toBuilder().setSpec(spec).build();
    }

    private static TaskGroup of(TaskGroup whole) {
        TaskGroup.Builder group = TaskGroup.newBuilder()
                .setName(whole.getName())
                .setCount(whole.getCount())
                .setResources(whole.getResources())
                .setExclusive(whole.getExclusive());
        whole.getPoolsList().forEach(group::addPools);
        for (EnvVar variable : whole.getEnvList()) {
            if (variable.getName().equals(JobFilters.PARTITION_VARIABLE)
                    && !variable.getValue().equals(JobFilters.ANY_PARTITION)) {
                group.addEnv(variable);
            }
        }
        return group.build();
    }
}

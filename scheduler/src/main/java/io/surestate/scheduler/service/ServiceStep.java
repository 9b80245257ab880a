package io.surestate.scheduler.service;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.ServiceLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobLogin;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.ReplicaOf;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceVersion;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.ReconcileService;
import io.surestate.statemachine.job.Tasks;
import java.util.List;

/**
 * What to commit for one service. The caller makes the job for its new replicas.
 *
 * @param command the command, still without that job
 * @param version the version of the new replicas
 * @param avoided nodes on which they must not run
 * @param replacesSplit whether they must have as few domains as possible
 */
public record ServiceStep(
        Service service,
        ReconcileService command,
        ServiceVersion version,
        List<String> avoided,
        boolean replacesSplit) {
    /** Returns the job of a replica as a user would submit it, named like the service. */
    public static Job request(Service service, ServiceVersion version, List<String> avoided) {
        JobSpec.Builder spec = version.getTemplate().toBuilder();
        if (spec.getType() == JobType.JOB_TYPE_UNSPECIFIED) {
            spec.setType(JobType.JOB_TYPE_SERVICE);
        }
        for (TaskGroup.Builder group : spec.getGroupsBuilderList()) {
            avoided.stream()
                    .limit(Math.max(0, JobLimits.SELECTOR_CONDITIONS_MAX - group.getNodeSelectorCount()))
                    .forEach(node -> group.addNodeSelector("name!=" + node));
        }
        Job.Builder job =
                version.getLogin() ? Job.newBuilder().setLogin(JobLogin.getDefaultInstance()) : Job.newBuilder();
        return job.setName(service.getName())
                .setTenant(service.getTenant())
                .setPrincipal(version.getPrincipal())
                .setSpec(spec)
                .build();
    }

    public Job request() {
        Job.Builder job = request(service, version, avoided).toBuilder();
        if (replacesSplit) {
            JobSpec.Builder spec = job.getSpecBuilder();
            spec.setMaxDomains(1)
                    .setDomainWaitMillis(Math.max(spec.getDomainWaitMillis(), SplitReplacement.DOMAIN_WAIT_MILLIS));
        }
        return job.build();
    }

    /** Returns the command that submits the {@link #request}, as admitted. */
    public ReconcileService submitting(Job admitted) {
        return command.toBuilder()
                .setJob(admitted.toBuilder()
                        .clearName()
                        .setReplicaOf(ReplicaOf.newBuilder()
                                .setService(service.getName())
                                .setVersion(version.getNumber())
                                .setPort(version.getPort())
                                .setReadiness(version.getReadiness())
                                .setStopDelayMillis(service.getStopDelayMillis())))
                .build();
    }

    /** Returns the command that records why the request was not admitted, and tries again later. */
    public ReconcileService refused(String reason, long nowMillis) {
        ReconcileService.Builder later = command.toBuilder().clearSubmissions();
        later.getStatusBuilder()
                .setLastFailure(Tasks.cut("a replica was refused: " + reason))
                .setBackoffUntilMillis(nowMillis + ServiceLimits.REFUSAL_BACKOFF_MILLIS);
        return later.build();
    }
}

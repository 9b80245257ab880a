package io.surestate.server.subsystem.node.session;

import io.surestate.api.Services;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCause;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.ReadinessProbe;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskProbe;
import io.surestate.statemachine.job.limits.GraceLimits;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.ReadyReplicas;

/** Gives the task of a replica its probe while it runs, and its stop delay when it is to stop. Pure. */
final class ReplicaTasks {
    private ReplicaTasks() {}

    static DesiredTask complete(ClusterState state, Job job, Task task, DesiredTask desired) {
        if (!job.hasReplicaOf()) {
            return desired;
        }
        DesiredTask.Builder replica = desired.toBuilder().setDrains(true);
        if (task.getStartedMillis() == 0) {
            return replica.build();
        }
        boolean isProbed = task.getIndex() == 0 && task.getGroup().equals(Services.probedGroup(job));
        if (desired.getStop() && isOrderly(job.getStatus())) {
            long delay =
                    new GraceLimits(state, job).stopMillis(job.getReplicaOf().getStopDelayMillis());
            replica.setStopDelayMillis(isProbed ? delay : delayOfOthers(state, job, delay + desired.getGraceMillis()));
        } else if (!desired.getStop() && isProbed) {
            replica.setProbe(probe(state, job, desired.getAllocation()));
        }
        return replica.build();
    }

    /** The task that takes the requests needs the others until it has finished them. */
    private static long delayOfOthers(ClusterState state, Job job, long atMostMillis) {
        return state.job(job.getUid())
                .flatMap(entry -> entry.task(Services.probedGroup(job), 0))
                .filter(probed -> probed.getStartedMillis() != 0
                        && state.allocation(probed.getNode(), probed.getAllocationId())
                                .isPresent())
                .map(running -> atMostMillis)
                .orElse(0L);
    }

    /** After a failure, the replica answers no requests anyway. */
    private static boolean isOrderly(JobStatus status) {
        return status.getPhase() == JobPhase.JOB_PHASE_CANCELLING
                || status.getPlannedStop()
                || status.getEndCause() == EndCause.END_CAUSE_TIME_LIMIT;
    }

    private static TaskProbe.Builder probe(ClusterState state, Job job, Allocation allocation) {
        ReadinessProbe readiness = job.getReplicaOf().getReadiness();
        TaskProbe.Builder probe = TaskProbe.newBuilder()
                .setHost(Services.host(
                        state.node(allocation.getNode()).orElseThrow().node()))
                .setPort(Services.portNumber(job, allocation, readiness.getPort()))
                .setReadiness(readiness);
        ReadyReplicas.serviceOf(state, job)
                .filter(Service::hasScaling)
                .map(Service::getScaling)
                .ifPresent(scaling -> probe.setMetricsPort(Services.portNumber(job, allocation, scaling.getPort()))
                        .setMetricsPath(scaling.getPath())
                        .addAllMetrics(scaling.getMetricsList()));
        return probe;
    }
}

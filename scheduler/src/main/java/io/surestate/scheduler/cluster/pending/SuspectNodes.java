package io.surestate.scheduler.cluster.pending;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.FailedNode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobStatus;
import io.surestate.scheduler.cluster.job.ClusterTime;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the nodes that seem to be at fault for a job's failures. A node that fails every job is always idle, so a retry
 * must wait for other nodes rather than just prefer them. One crash is too little evidence for that, since a large gang
 * would idle its nodes. Pure.
 */
public final class SuspectNodes {
    private SuspectNodes() {}

    /** Returns the nodes that a pending job waits to avoid at this time. */
    static Set<String> at(Job job, ClusterTime now) {
        return until(job).isAfter(now) ? named(job, SuspectNodes::isSuspect) : Set.of();
    }

    /** Returns when the job stops waiting for other nodes, or zero if it does not wait. */
    public static ClusterTime until(Job job) {
        JobStatus status = job.getStatus();
        return status.getNotBeforeMillis() != 0
                        && status.getFailedNodesList().stream().anyMatch(SuspectNodes::isSuspect)
                ? new ClusterTime(status.getNotBeforeMillis()).plus(JobLimits.OTHER_NODES_WAIT_MILLIS_MAX)
                : ClusterTime.ZERO;
    }

    /** Returns the nodes onto which a running gang does not grow, since a failure there would stop all of it. */
    public static Set<String> forGrowth(Job job) {
        return named(job, FailedNode::getLaunchFailed);
    }

    private static boolean isSuspect(FailedNode node) {
        return node.getLaunchFailed() || node.getFailures() > 1;
    }

    private static Set<String> named(Job job, Predicate<FailedNode> selected) {
        return job.getStatus().getFailedNodesList().stream()
                .filter(selected)
                .map(FailedNode::getNode)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}

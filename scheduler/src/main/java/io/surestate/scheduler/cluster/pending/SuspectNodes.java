package io.surestate.scheduler.cluster.pending;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.FailedNode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobStatus;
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

    /** Returns the nodes that a pending job waits to avoid at this cluster time. */
    static Set<String> at(Job job, long clusterMillis) {
        return clusterMillis < untilMillis(job) ? named(job, SuspectNodes::isSuspect) : Set.of();
    }

    /** Returns the cluster time at which the job stops waiting for other nodes, or 0 if it does not wait. */
    public static long untilMillis(Job job) {
        JobStatus status = job.getStatus();
        return status.getNotBeforeMillis() != 0
                        && status.getFailedNodesList().stream().anyMatch(SuspectNodes::isSuspect)
                ? status.getNotBeforeMillis() + JobLimits.OTHER_NODES_WAIT_MILLIS_MAX
                : 0;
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

package io.surestate.statemachine.job.failure;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.FailedNode;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Task;
import java.util.ArrayList;
import java.util.List;

/** Records on a job where it failed, for the scheduler to avoid. Pure. */
public final class FailedNodes {
    private FailedNodes() {}

    /** The node of a failure that was just added, if it could not launch the task or has failed the job before. */
    public static List<String> suspects(JobStatus.Builder status, Task failed) {
        return status.getFailedNodesList().stream()
                .filter(known -> known.getNode().equals(failed.getNode()))
                .filter(known -> known.getLaunchFailed() || known.getFailures() > 1)
                .map(FailedNode::getNode)
                .toList();
    }

    public static void add(JobStatus.Builder status, Task failed) {
        List<FailedNode> nodes = new ArrayList<>(status.getFailedNodesList());
        FailedNode before = nodes.stream()
                .filter(known -> known.getNode().equals(failed.getNode()))
                .findFirst()
                .orElse(FailedNode.getDefaultInstance());
        nodes.remove(before);
        nodes.add(FailedNode.newBuilder()
                .setNode(failed.getNode())
                .setFailures(before.getFailures() + 1)
                .setLaunchFailed(NodeStarts.launchFailed(failed))
                .build());
        status.clearFailedNodes()
                .addAllFailedNodes(nodes.subList(Math.max(0, nodes.size() - JobLimits.FAILED_NODES_MAX), nodes.size()));
    }
}

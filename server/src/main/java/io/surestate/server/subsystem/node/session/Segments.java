package io.surestate.server.subsystem.node.session;

import io.surestate.api.limits.SegmentLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Segment;
import io.surestate.api.v1.SegmentPeer;
import io.surestate.api.v1.Task;
import io.surestate.statemachine.job.TaskReports;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Computes and caches the nodes of each isolated job for one state. Leader loop only. */
final class Segments {
    private final ClusterState state;
    private final Map<String, Map<String, SegmentPeer>> byJob = new HashMap<>();

    Segments(ClusterState state) {
        this.state = state;
    }

    /** The nodes on which a job's tasks may run, by name. A spare joins when a task moves to it. */
    Map<String, SegmentPeer> members(String jobUid) {
        return byJob.computeIfAbsent(jobUid, uid -> {
            Map<String, SegmentPeer> members = new TreeMap<>();
            for (Task task : state.job(uid).map(JobEntry::tasks).orElse(List.of())) {
                state.allocation(task.getNode(), task.getAllocationId())
                        .filter(TaskReports::mayRun)
                        .ifPresent(allocation -> members.computeIfAbsent(task.getNode(), node -> peer(allocation)));
            }
            return members;
        });
    }

    private SegmentPeer peer(Allocation allocation) {
        return SegmentPeer.newBuilder()
                .setPort(allocation.getSegmentPort())
                .addAllAddresses(state.node(allocation.getNode())
                        .orElseThrow()
                        .node()
                        .getSpec()
                        .getAddressesList())
                .build();
    }

    /** One for each isolated job that may run on a node. */
    Collection<Segment> on(NodeEntry node) {
        Map<String, Segment> segments = new TreeMap<>();
        for (Allocation allocation : node.allocations()) {
            String uid = allocation.getTask().getJobUid();
            if (TaskReports.mayRun(allocation)
                    && state.job(uid)
                            .filter(job -> job.job().getSpec().getNetwork().getIsolate())
                            .isPresent()) {
                segments.computeIfAbsent(uid, key -> segment(uid, allocation.getNode()));
            }
        }
        return segments.values();
    }

    private Segment segment(String jobUid, String node) {
        Segment.Builder segment = Segment.newBuilder().setJobUid(jobUid);
        members(jobUid).forEach((name, member) -> {
            if (name.equals(node)) {
                segment.setPort(member.getPort());
            } else if (member.getPort() != 0) {
                segment.addPeers(member);
            }
        });
        return segment.build();
    }

    /** A task that is about to start, with its job's policy, and with an error if its peers could not recognize it. */
    DesiredTask forStart(Job job, DesiredTask task) {
        if (!job.getSpec().getNetwork().getIsolate()) {
            return task;
        }
        DesiredTask.Builder isolated = task.toBuilder().setNetwork(job.getSpec().getNetwork());
        if (task.getAllocation().getSegmentPort() == 0 && members(job.getUid()).size() > 1) {
            isolated.setStartErrorCode(EndCode.END_CODE_NETWORK_FAILED)
                    .setStartError("network.isolate: no source ports are free on this node (expected: at most "
                            + SegmentLimits.RANGES + " isolated jobs with several tasks on one node)");
        }
        return isolated.build();
    }
}

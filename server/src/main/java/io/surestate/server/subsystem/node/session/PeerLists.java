package io.surestate.server.subsystem.node.session;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.PeerGroup;
import io.surestate.api.v1.PeerList;
import io.surestate.api.v1.PeerTask;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.job.TaskReports;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Computes and caches, for one state, which tasks run in each job with an independent group. Leader loop only. */
final class PeerLists {

    private final GangRanks ranks;
    private final Map<String, PeerList> byJob = new HashMap<>();

    PeerLists(GangRanks ranks) {
        this.ranks = ranks;
    }

    /** Returns the lists of the jobs on a node. Those beyond the limit of a desired state, which are the largest, are empty. */
    List<PeerList> on(NodeEntry node) {
        List<PeerList> lists = node.allocations().stream()
                .filter(TaskReports::mayRun)
                .flatMap(allocation -> ranks.state().job(allocation.getTask().getJobUid()).stream())
                .filter(JobEntry::hasIndependent)
                .distinct()
                .map(job -> byJob.computeIfAbsent(job.job().getUid(), uid -> list(job)))
                .sorted(Comparator.comparingInt(PeerList::getSerializedSize))
                .toList();
        List<PeerList> limited = new ArrayList<>();
        long bytes = 0;
        for (PeerList list : lists) {
            bytes += list.getSerializedSize();
            limited.add(
                    bytes <= AgentLimits.PEER_LIST_BYTES_MAX
                            ? list
                            : PeerList.newBuilder().setJobUid(list.getJobUid()).build());
        }
        return limited;
    }

    private PeerList list(JobEntry job) {
        JobSpec spec = job.job().getSpec();
        PeerList.Builder list =
                PeerList.newBuilder().setJobUid(job.job().getUid()).addAllPorts(spec.getPortsList());
        Map<String, PeerGroup.Builder> groups = new HashMap<>();
        spec.getGroupsList()
                .forEach(group ->
                        groups.put(group.getName(), list.addGroupsBuilder().setName(group.getName())));
        Map<String, Integer> nodes = new HashMap<>();
        for (Task task : job.tasks()) {
            if (task.getState() == TaskState.TASK_STATE_RUNNING
                    && task.getExitState() == TaskState.TASK_STATE_UNSPECIFIED) {
                int node = nodes.computeIfAbsent(
                        task.getNode(), name -> list.addNodes(ranks.node(name)).getNodesCount() - 1);
                Objects.requireNonNull(groups.get(task.getGroup()))
                        .addTasks(PeerTask.newBuilder()
                                .setIndex(task.getIndex())
                                .setAttempt(task.getAttempt())
                                .setNode(node)
                                .setFirstPort(ranks.state()
                                        .allocation(task.getNode(), task.getAllocationId())
                                        .orElseThrow()
                                        .getFirstPort()));
            }
        }
        return list.build();
    }
}

package io.surestate.server.subsystem.job;

import io.surestate.api.Words;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.statemachine.job.TaskReports;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The unresponsive nodes on which a job's tasks may still run. The job's phase does not show them: tasks with policy
 * KEEP count as running after lease expiry. Immutable.
 */
public final class UnresponsiveNodes {
    private static final int SHOWN = 3;
    private static final DateTimeFormatter MOMENT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss 'UTC'").withZone(ZoneOffset.UTC);

    /** In the order of their names. */
    private final List<Silent> nodes;

    private record Silent(Node node, List<Allocation> places) {}

    private UnresponsiveNodes(List<Silent> nodes) {
        this.nodes = nodes;
    }

    /** Returns those of one job. */
    public static UnresponsiveNodes of(ClusterState state, JobEntry job) {
        TreeMap<String, List<Allocation>> places = new TreeMap<>();
        job.tasks().stream()
                .flatMap(task -> state.allocation(task.getNode(), task.getAllocationId()).stream())
                .filter(TaskReports::mayRun)
                .forEach(allocation -> places.computeIfAbsent(allocation.getNode(), first -> new ArrayList<>())
                        .add(allocation));
        return new UnresponsiveNodes(places.entrySet().stream()
                .map(entry ->
                        new Silent(state.node(entry.getKey()).orElseThrow().node(), entry.getValue()))
                .filter(held -> silent(held.node()))
                .toList());
    }

    /** The worst state of such a node, for each job that has one, by uid. */
    static Map<String, NodeState> byJob(ClusterState state) {
        Map<String, NodeState> worst = new HashMap<>();
        for (NodeEntry entry : state.nodes()) {
            if (silent(entry.node())) {
                NodeState is = entry.node().getStatus().getState();
                entry.allocations().stream()
                        .filter(TaskReports::mayRun)
                        .forEach(allocation -> worst.merge(
                                allocation.getTask().getJobUid(),
                                is,
                                (one, other) -> one.compareTo(other) > 0 ? one : other));
            }
        }
        return worst;
    }

    private static boolean silent(Node node) {
        NodeState state = node.getStatus().getState();
        return state == NodeState.NODE_STATE_SUSPECTED || state == NodeState.NODE_STATE_LOST;
    }

    boolean some() {
        return !nodes.isEmpty();
    }

    /** Returns when the first of them fell silent, or 0 if there are none. */
    public long sinceMillis() {
        return nodes.stream()
                .mapToLong(held -> held.node().getStatus().getSuspectedMillis())
                .min()
                .orElse(0);
    }

    /** {@code node n3 is LOST, silent since 2026-09-21 14:13:20 UTC: its 2 tasks may still run (expected: …)}. */
    String describe() {
        String first =
                nodes.stream().limit(SHOWN).map(UnresponsiveNodes::describe).collect(Collectors.joining("; "));
        return first + (nodes.size() > SHOWN ? "; and " + Words.counted(nodes.size() - SHOWN, "node") + " more" : "");
    }

    private static String describe(Silent held) {
        NodeStatus status = held.node().getStatus();
        boolean kept =
                held.places().stream().anyMatch(allocation -> allocation.getOnLeaseEnd() == LeaseEnd.LEASE_END_KEEP);
        return "node " + held.node().getName() + " is "
                + status.getState().name().replace("NODE_STATE_", "") + ", silent since "
                + MOMENT.format(Instant.ofEpochMilli(status.getSuspectedMillis())) + ": "
                + Words.counted(held.places().size(), "task") + " may still run there (expected: it comes back, or "
                + (kept
                        ? "once its machine has no power: ssctl node fence "
                                + held.node().getName() + ")"
                        : "its lease expires and the tasks are killed)");
    }
}

package io.surestate.statemachine.cluster;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.statemachine.region.RestoredJobs;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts the state in a backup into the first state of a new cluster.
 *
 * @param revision first of the new cluster, above all that the old one reached
 */
public record Restore(String clusterId, String historyId, long revision) {
    /** No cluster commits ten log entries in each millisecond, so the clock outruns the revisions that were lost after the backup. */
    private static final long REVISIONS_PER_MILLI = 10;

    /** For a clock that is behind that of an earlier restore. */
    private static final long REVISION_GAP_MIN = 1_000_000_000;

    /** Ids and epochs are made of revisions: none of the old cluster, or of another restore of this backup, is used again. */
    public static long firstRevision(long backupRevision, long wallMillis) {
        return Math.max(backupRevision + REVISION_GAP_MIN, wallMillis * REVISIONS_PER_MILLI);
    }

    public List<Change> changes(ClusterState state) {
        List<Change> changes = new ArrayList<>();
        changes.add(new Change.MetaPut(state.meta().toBuilder()
                .setClusterId(clusterId)
                .setHistoryId(historyId)
                .setRestoredRevision(revision)
                .build()));
        for (NodeEntry entry : state.nodes()) {
            if (entry.registered()) {
                changes.add(new Change.NodePut(awaitingAgent(entry.node(), state.meta())));
            }
        }
        for (JobEntry entry : state.jobs()) {
            RestoredJobs.inDoubt(entry.job(), revision).map(Change.JobPut::new).ifPresent(changes::add);
        }
        return changes;
    }

    /** Nothing is placed there until its agent registers. The new epoch fences old plans and reports; an old lease gets time to expire. */
    private Node awaitingAgent(Node node, ClusterMeta meta) {
        Node.Builder changed = node.toBuilder().setRevision(revision);
        NodeStatus.Builder status =
                changed.getStatusBuilder().setEpoch(revision).setReportSequence(0);
        if (status.getState() != NodeState.NODE_STATE_LOST) {
            status.setState(NodeState.NODE_STATE_SUSPECTED)
                    .setSuspectedMillis(meta.getTimeMillis() + meta.getWallOffsetMillis())
                    .setSuspectedOffsetMillis(meta.getWallOffsetMillis())
                    .setReason("cluster restored from a backup; its agent needs clusterId: " + clusterId);
        }
        return changed.build();
    }
}

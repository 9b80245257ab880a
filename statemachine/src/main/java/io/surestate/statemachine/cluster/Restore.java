package io.surestate.statemachine.cluster;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.HistoryMarks;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.RestorePoint;
import io.surestate.statemachine.decision.ApplyContext;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.ledger.CapacityChanges;
import io.surestate.statemachine.region.RestoredJobs;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.HistoryBytes;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;

/**
 * Converts the state in a backup into the first state of a new cluster.
 *
 * @param revision first of the new cluster, above all that the old one reached
 * @param backupMillis is when the backup was taken, up to which its history holds
 */
public record Restore(String clusterId, String historyId, long revision, long backupMillis) {
    /** No cluster commits ten log entries in each millisecond, so the clock outruns the revisions that were lost after the backup. */
    private static final long REVISIONS_PER_MILLI = 10;

    /** For a clock that is behind that of an earlier restore. */
    private static final long REVISION_GAP_MIN = 1_000_000_000;

    private static final int POINTS_KEPT = 10;

    /** Restores a backup that was taken right after its last entry. */
    public Restore(String clusterId, String historyId, long revision) {
        this(clusterId, historyId, revision, 0);
    }

    /** Ids and epochs are made of revisions: none of the old cluster, or of another restore of this backup, is used again. */
    public static long firstRevision(long backupRevision, long wallMillis) {
        return Math.max(backupRevision + REVISION_GAP_MIN, wallMillis * REVISIONS_PER_MILLI);
    }

    /** Reports read history backwards from the live state, so history also records what the restore changes there. */
    public List<Change> changes(ClusterState state) {
        ClusterMeta before = state.meta();
        long entryMillis = before.getTimeMillis() + before.getWallOffsetMillis();
        StateTransaction txn = new StateTransaction(
                state, new ApplyContext(revision, 1, before.getTimeMillis(), Math.max(entryMillis, backupMillis), 0));
        for (NodeEntry entry : state.nodes()) {
            if (entry.registered()) {
                txn.add(new Change.NodePut(awaitingAgent(txn, entry.node())));
            }
        }
        state.jobs().forEach(entry -> RestoredJobs.markInDoubt(txn, entry.job()));
        CapacityChanges.record(state, txn);
        ClusterMeta.Builder meta = before.toBuilder()
                .setClusterId(clusterId)
                .setHistoryId(historyId)
                .setRestoredRevision(revision)
                .setHistoryBytes(before.getHistoryBytes() + HistoryBytes.of(txn.changes()));
        if (txn.hasLevel(FeatureLevels.RESTORE_POINTS)) {
            HistoryMarks.Builder marks = meta.getHistoryMarksBuilder()
                    .addRestores(RestorePoint.newBuilder()
                            .setRevision(revision)
                            .setEntryClusterMillis(before.getTimeMillis())
                            .setEntryMillis(entryMillis)
                            .setBackupMillis(txn.wallMillis()));
            if (marks.getRestoresCount() > POINTS_KEPT) {
                marks.removeRestores(0);
            }
        }
        txn.add(new Change.MetaPut(meta.build()));
        return txn.changes();
    }

    /** Nothing is placed there until its agent registers. The new epoch fences old plans and reports; an old lease gets time to expire. */
    private Node awaitingAgent(StateTransaction txn, Node node) {
        Node.Builder changed = node.toBuilder().setRevision(revision);
        NodeStatus.Builder status =
                changed.getStatusBuilder().setEpoch(revision).setReportSequence(0);
        if (status.getState() != NodeState.NODE_STATE_LOST) {
            long silentSince = status.getState() == NodeState.NODE_STATE_SUSPECTED
                    ? status.getSuspectedMillis()
                    : txn.wallMillis();
            // With this offset, the lease counts from the cluster time at which the new cluster starts.
            status.setState(NodeState.NODE_STATE_SUSPECTED)
                    .setSuspectedMillis(silentSince)
                    .setSuspectedOffsetMillis(silentSince - txn.timeMillis())
                    .setReason("cluster restored from a backup; its agent needs clusterId: " + clusterId);
        }
        return changed.build();
    }
}

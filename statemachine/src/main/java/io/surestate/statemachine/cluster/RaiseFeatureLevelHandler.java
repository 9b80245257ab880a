package io.surestate.statemachine.cluster;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RaiseFeatureLevel;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;

/** Raises the cluster's feature level. Idempotent. */
public final class RaiseFeatureLevelHandler {
    public Outcome decide(StateTransaction txn, RaiseFeatureLevel command) {
        ClusterMeta meta = txn.state().meta();
        if (txn.hasLevel(command.getLevel())) {
            return Outcomes.meta(meta);
        }
        ClusterMeta.Builder raised = meta.toBuilder().setFeatureLevel(command.getLevel());
        if (command.getLevel() >= FeatureLevels.HISTORY_LIMITS && !txn.hasLevel(FeatureLevels.HISTORY_LIMITS)) {
            raised.setHistoryUncountedBefore(txn.index());
        }
        if (command.getLevel() >= FeatureLevels.USAGE_SUMS
                && !txn.hasLevel(FeatureLevels.USAGE_SUMS)
                && meta.getHistoryDeletions() > 0) {
            raised.setHistoryMarks(HistoryHandler.firstMarks(txn));
        }
        if (command.getLevel() >= FeatureLevels.SLURM_EDITIONS) {
            raised.getQueueSettingsBuilder().setSlurmEdition(SlurmEditions.of(meta));
        }
        txn.add(new Change.MetaPut(raised.build()));
        if (meta.getFeatureLevel() < FeatureLevels.CLOSURES && txn.hasLevel(FeatureLevels.CLOSURES)) {
            ClosureMigration.run(txn);
        }
        return Outcomes.meta(raised.build());
    }
}

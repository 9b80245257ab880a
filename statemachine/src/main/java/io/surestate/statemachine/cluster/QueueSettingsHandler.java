package io.surestate.statemachine.cluster;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.QueueSettings;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;

/** Changes the queue settings that are not 0. The leader has checked their ranges. */
public final class QueueSettingsHandler {
    public Outcome set(StateTransaction txn, QueueSettings changed) {
        ClusterMeta meta = txn.state().meta();
        if (!txn.hasLevel(FeatureLevels.TENANTS)) {
            return Outcomes.needsLevel(meta, FeatureLevels.TENANTS);
        }
        txn.add(new Change.MetaPut(meta.toBuilder().mergeQueueSettings(changed).build()));
        return Outcomes.accepted();
    }
}

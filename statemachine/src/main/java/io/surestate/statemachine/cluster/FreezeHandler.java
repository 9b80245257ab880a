package io.surestate.statemachine.cluster;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.log.v1.FreezeCluster;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.node.Leases;
import io.surestate.statemachine.state.Change;

/**
 * Starts and ends a cluster freeze, which extends node leases for maintenance. An extension is remembered as long as a
 * lease may use it.
 */
public final class FreezeHandler {
    public Outcome freeze(StateTransaction txn, FreezeCluster command) {
        long length = command.getForMillis();
        if (length < NodeLimits.FREEZE_MILLIS_MIN || length > NodeLimits.FREEZE_MILLIS_MAX) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                    "for",
                    Long.toString(length),
                    NodeLimits.FREEZE_MILLIS_MIN + " to " + NodeLimits.FREEZE_MILLIS_MAX + " milliseconds");
        }
        ClusterMeta meta = txn.state().meta();
        long reach = Leases.reachMillis(txn.timeMillis(), length);
        return put(
                txn,
                meta.toBuilder()
                        .setFrozenUntilMillis(txn.timeMillis() + length)
                        .setLeasesReachMillis(Math.max(meta.getLeasesReachMillis(), reach)));
    }

    /** Without a freeze it changes nothing. */
    public Outcome unfreeze(StateTransaction txn) {
        return put(txn, txn.state().meta().toBuilder().setFrozenUntilMillis(0));
    }

    private static Outcome put(StateTransaction txn, ClusterMeta.Builder meta) {
        ClusterMeta done = meta.build();
        txn.add(new Change.MetaPut(done));
        return Outcomes.meta(done);
    }
}

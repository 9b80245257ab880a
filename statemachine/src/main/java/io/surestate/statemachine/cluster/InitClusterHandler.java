package io.surestate.statemachine.cluster;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Settings;
import io.surestate.log.v1.InitCluster;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import java.util.Optional;

/** The first command of a new cluster; it takes effect once. */
public final class InitClusterHandler {
    public Outcome decide(StateTransaction txn, InitCluster command) {
        if (txn.state().initialised()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "cluster id",
                    command.getClusterId(),
                    "no bootstrap of the existing cluster " + txn.state().meta().getClusterId());
        }
        if (command.getClusterId().isEmpty() || command.getHistoryId().isEmpty()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT, "cluster id", command.getClusterId(), "two ids, not empty");
        }
        Settings settings = defaulted(command.getSettings());
        return problem(settings)
                .or(() -> HistoryHandler.problem(command.getHistoryLimits()))
                .orElseGet(() -> init(txn, command, settings));
    }

    private static Outcome init(StateTransaction txn, InitCluster command, Settings settings) {
        ClusterMeta.Builder meta = ClusterMeta.newBuilder();
        if (command.hasHistoryLimits()) {
            meta.setHistoryLimits(command.getHistoryLimits());
        }
        if (command.getFeatureLevel() >= FeatureLevels.SLURM_EDITIONS) {
            meta.getQueueSettingsBuilder().setSlurmEdition(SlurmEditions.ofLevel(command.getFeatureLevel()));
        }
        txn.add(new Change.MetaPut(meta.setClusterId(command.getClusterId())
                .setHistoryId(command.getHistoryId())
                .setFeatureLevel(Math.max(FeatureLevels.FIRST, command.getFeatureLevel()))
                .setTimeMillis(txn.timeMillis())
                .setSettings(settings)
                .build()));
        return Outcomes.accepted();
    }

    private static Settings defaulted(Settings requested) {
        return Settings.newBuilder()
                .setLeaseMillis(orDefault(requested.getLeaseMillis(), NodeLimits.LEASE_MILLIS_DEFAULT))
                .setLeaseMarginMillis(
                        orDefault(requested.getLeaseMarginMillis(), NodeLimits.LEASE_MARGIN_MILLIS_DEFAULT))
                .setHeartbeatMillis(orDefault(requested.getHeartbeatMillis(), NodeLimits.HEARTBEAT_MILLIS_DEFAULT))
                .setKeepRoomAfterMillis(
                        orDefault(requested.getKeepRoomAfterMillis(), SchedulingLimits.RESERVE_AFTER_MILLIS_DEFAULT))
                .setHoldDownMillis(orDefault(requested.getHoldDownMillis(), NodeLimits.HOLD_DOWN_MILLIS_DEFAULT))
                .build();
    }

    private static Optional<Outcome> problem(Settings settings) {
        return outside("lease", settings.getLeaseMillis(), NodeLimits.LEASE_MILLIS_MIN, NodeLimits.LEASE_MILLIS_MAX)
                .or(() -> outside("leaseMargin", settings.getLeaseMarginMillis(), 1, NodeLimits.LEASE_MILLIS_MAX))
                .or(() -> outside("heartbeat", settings.getHeartbeatMillis(), 1, settings.getLeaseMillis()))
                .or(() -> outside(
                        "keepRoomAfter",
                        settings.getKeepRoomAfterMillis(),
                        SchedulingLimits.RESERVE_AFTER_MILLIS_MIN,
                        SchedulingLimits.RESERVE_AFTER_MILLIS_MAX))
                .or(() -> outside(
                        "holdDown",
                        settings.getHoldDownMillis(),
                        NodeLimits.HOLD_DOWN_MILLIS_MIN,
                        NodeLimits.HOLD_DOWN_MILLIS_MAX));
    }

    private static Optional<Outcome> outside(String field, long millis, long least, long most) {
        return millis >= least && millis <= most
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                        field,
                        Long.toString(millis),
                        least + " to " + most + " milliseconds"));
    }

    private static long orDefault(long requested, long byDefault) {
        return requested == 0 ? byDefault : requested;
    }
}

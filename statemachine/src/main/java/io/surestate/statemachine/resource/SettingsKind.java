package io.surestate.statemachine.resource;

import io.surestate.api.Ranges;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ClusterSettings;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Settings;
import io.surestate.api.v1.TenantLimits;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import java.util.Optional;
import java.util.SortedMap;
import org.pcollections.TreePMap;

/**
 * The cluster's settings. Those in effect are in {@link ClusterMeta}.
 *
 * <p>A shorter lease takes two puts. The leader grants long leases until it has applied the first, which can be any time
 * after that entry's timestamp. So the first is only stored as pending. The leader's second put takes effect, and all long
 * leases were granted before its timestamp.
 */
public final class SettingsKind extends ResourceKind<ClusterSettings> {
    private static final String NAME = MetadataKind.SINGLETON;
    private static final ClusterSettings DEFAULTS = ClusterSettings.newBuilder()
            .setLeaseMillis(NodeLimits.LEASE_MILLIS_DEFAULT)
            .setLeaseMarginMillis(NodeLimits.LEASE_MARGIN_MILLIS_DEFAULT)
            .setHeartbeatMillis(NodeLimits.HEARTBEAT_MILLIS_DEFAULT)
            .setReserveAfterMillis(SchedulingLimits.RESERVE_AFTER_MILLIS_DEFAULT)
            .setHoldDownMillis(NodeLimits.HOLD_DOWN_MILLIS_DEFAULT)
            .build();

    SettingsKind() {
        super(KindCase.SETTINGS, ClusterSettings.class, ClusterSettings.parser(), ClusterSettings::getName, 1);
    }

    @Override
    public ClusterSettings admit(ClusterSettings requested) {
        MetadataKind.requireSingleton(requested.getName());
        ClusterSettings settings =
                of(values(DEFAULTS.toBuilder().mergeFrom(requested).build()));
        long lease = settings.getLeaseMillis();
        require(Ranges.durationProblem("lease", lease, NodeLimits.LEASE_MILLIS_MIN, NodeLimits.LEASE_MILLIS_MAX));
        require(Ranges.durationProblem(
                "leaseMargin",
                settings.getLeaseMarginMillis(),
                NodeLimits.LEASE_MARGIN_MILLIS_MIN,
                NodeLimits.LEASE_MARGIN_MILLIS_MAX));
        require(Ranges.durationProblem(
                "heartbeat",
                settings.getHeartbeatMillis(),
                NodeLimits.HEARTBEAT_MILLIS_MIN,
                NodeLimits.HEARTBEAT_MILLIS_MAX));
        if (settings.getHeartbeatMillis() * NodeLimits.HEARTBEATS_MISSED_MAX > lease) {
            throw new InvalidResourceException("heartbeat: " + settings.getHeartbeatMillis()
                    + " ms (expected: at most a third of the lease, or leases expire on healthy nodes)");
        }
        require(Ranges.durationProblem(
                "reserveAfter",
                settings.getReserveAfterMillis(),
                SchedulingLimits.RESERVE_AFTER_MILLIS_MIN,
                SchedulingLimits.RESERVE_AFTER_MILLIS_MAX));
        require(Ranges.durationProblem(
                "holdDown",
                settings.getHoldDownMillis(),
                NodeLimits.HOLD_DOWN_MILLIS_MIN,
                NodeLimits.HOLD_DOWN_MILLIS_MAX));
        ClusterSettings.Builder admitted = settings.toBuilder().setPending(true);
        if (requested.hasRepairPercent()) {
            require(Ranges.problem("repairPercent", requested.getRepairPercent(), 0, 100));
            admitted.setRepairPercent(requested.getRepairPercent());
        }
        if (requested.hasDrainPercent()) {
            require(Ranges.problem("drainPercent", requested.getDrainPercent(), 0, 100));
            admitted.setDrainPercent(requested.getDrainPercent());
        }
        if (requested.hasRecognizeJobTypes()) {
            admitted.setRecognizeJobTypes(requested.getRecognizeJobTypes());
        }
        TenantLimits limits = TenantLimitsAdmission.admit("tenantLimits", requested.getTenantLimits());
        return (limits.getSerializedSize() == 0 ? admitted : admitted.setTenantLimits(limits)).build();
    }

    @Override
    public int levelOf(ClusterSettings settings) {
        return TenantLimitsAdmission.boundGrace(settings.getTenantLimits()) ? FeatureLevels.GRACE_LIMITS : level();
    }

    /** Until the first put, the object shows the settings of the bootstrap. */
    @Override
    public SortedMap<String, ClusterSettings> in(ClusterState state) {
        SortedMap<String, ClusterSettings> stored = super.in(state);
        return stored.isEmpty() && state.initialised()
                ? TreePMap.singleton(NAME, of(state.meta().getSettings()))
                : stored;
    }

    /** The settings that wait for the leader's second put. */
    public Optional<ClusterSettings> pending(ClusterState state) {
        return Optional.ofNullable(super.in(state).get(NAME)).filter(ClusterSettings::getPending);
    }

    /** How much shorter than the lease in effect a lease must be that is granted now. */
    public long pendingReductionMillis(ClusterState state) {
        return pending(state)
                .map(next -> state.meta().getSettings().getLeaseMillis() - next.getLeaseMillis())
                .orElse(0L);
    }

    @Override
    protected ClusterSettings merge(
            StateTransaction txn, Caller caller, Optional<ClusterSettings> before, ClusterSettings admitted) {
        boolean shorter =
                admitted.getLeaseMillis() < txn.state().meta().getSettings().getLeaseMillis();
        return admitted.toBuilder().setPending(admitted.getPending() && shorter).build();
    }

    @Override
    protected ClusterSettings put(StateTransaction txn, ClusterSettings settings) {
        if (!settings.getPending()) {
            ClusterMeta meta = txn.state().meta();
            txn.add(new Change.MetaPut(meta.toBuilder()
                    .setSettings(values(settings))
                    .setLeasesReachMillis(reachMillis(meta, settings, txn.timeMillis()))
                    .build()));
        }
        return super.put(txn, settings);
    }

    /** A node is declared lost no sooner than lease and margin after this time. That sum must cover the leases of the old settings. */
    private static long reachMillis(ClusterMeta meta, ClusterSettings next, long nowMillis) {
        long reduction = meta.getSettings().getLeaseMillis()
                + meta.getSettings().getLeaseMarginMillis()
                - next.getLeaseMillis()
                - next.getLeaseMarginMillis();
        if (reduction > 0) {
            return Math.max(meta.getLeasesReachMillis(), nowMillis) + reduction;
        }
        // A longer sum covers them from an earlier time, unless a freeze goes on extending the new leases.
        boolean frozen = meta.getFrozenUntilMillis() > nowMillis;
        return frozen ? meta.getLeasesReachMillis() : Math.max(0, meta.getLeasesReachMillis() + reduction);
    }

    @Override
    protected Optional<Outcome> checkDelete(ClusterState after, ClusterSettings deleted) {
        return Optional.of(rejected(
                ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                NAME,
                "cannot be deleted (expected: apply settings: {} for the defaults)"));
    }

    private static Settings values(ClusterSettings settings) {
        return Settings.newBuilder()
                .setLeaseMillis(settings.getLeaseMillis())
                .setLeaseMarginMillis(settings.getLeaseMarginMillis())
                .setHeartbeatMillis(settings.getHeartbeatMillis())
                .setKeepRoomAfterMillis(settings.getReserveAfterMillis())
                .setHoldDownMillis(settings.getHoldDownMillis())
                .build();
    }

    private static ClusterSettings of(Settings values) {
        return ClusterSettings.newBuilder()
                .setName(NAME)
                .setLeaseMillis(values.getLeaseMillis())
                .setLeaseMarginMillis(values.getLeaseMarginMillis())
                .setHeartbeatMillis(values.getHeartbeatMillis())
                .setReserveAfterMillis(values.getKeepRoomAfterMillis())
                .setHoldDownMillis(values.getHoldDownMillis())
                .build();
    }
}

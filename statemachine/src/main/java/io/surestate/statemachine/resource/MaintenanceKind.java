package io.surestate.statemachine.resource;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.MaintenanceLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.BatchPhase;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.MaintenancePhase;
import io.surestate.api.v1.MaintenanceStatus;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.maintenance.MaintenanceBatches;
import io.surestate.statemachine.maintenance.MaintenanceClosures;
import io.surestate.statemachine.maintenance.MaintenanceConflicts;
import io.surestate.statemachine.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Stores rolling maintenances. The first put forms the batches, and the leader's {@code MaintenancePlanner} decides the rest. */
public final class MaintenanceKind extends ResourceKind<Maintenance> {
    private static final long DEADLINE_MILLIS_MAX =
            Instant.parse("9999-01-01T00:00:00Z").toEpochMilli();

    MaintenanceKind() {
        super(
                KindCase.MAINTENANCE,
                Maintenance.class,
                Maintenance.parser(),
                Maintenance::getName,
                MaintenanceLimits.MAINTENANCES_MAX);
    }

    @Override
    public Maintenance admit(Maintenance given) {
        require(Names.labelProblem("name", given.getName()));
        if (given.getNodesCount() == 0 && given.getLevel().isEmpty()) {
            throw new InvalidResourceException("nodes: absent (expected: nodes or domains, or a level such as nvlink)");
        }
        require(Ranges.problem("level (characters)", given.getLevel().length(), 0, ApiLimits.NAME_CHARS_MAX));
        require(Ranges.problem(
                "reason (characters)", given.getReason().length(), 0, MaintenanceLimits.REASON_CHARS_MAX));
        if (given.getDeadlineMillis() < 0 || given.getDeadlineMillis() > DEADLINE_MILLIS_MAX) {
            throw new InvalidResourceException("deadline: " + Instant.ofEpochMilli(given.getDeadlineMillis())
                    + " (expected: a time in the years 1970 to 9998)");
        }
        require(Ranges.problem("retries", given.getRetries(), 0, Integer.MAX_VALUE - 1));
        Maintenance admitted = withDefaults(given).toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .clearStatus()
                .clearRevision()
                .clearNodes()
                .addAllNodes(names("nodes", given.getNodesList()))
                .clearSkip()
                .addAllSkip(names("skip", given.getSkipList()))
                .build();
        require(Ranges.problem("maxUnavailable", admitted.getMaxUnavailable(), 1, MaintenanceLimits.UNAVAILABLE_MAX));
        require(Ranges.durationProblem(
                "timeout",
                admitted.getTimeoutMillis(),
                MaintenanceLimits.TIMEOUT_MILLIS_MIN,
                MaintenanceLimits.TIMEOUT_MILLIS_MAX));
        require(Ranges.durationProblem(
                "stableAfter",
                admitted.getStableAfterMillis(),
                MaintenanceLimits.STABLE_AFTER_MILLIS_MIN,
                MaintenanceLimits.STABLE_AFTER_MILLIS_MAX));
        return admitted;
    }

    private static Maintenance withDefaults(Maintenance given) {
        return Maintenance.newBuilder()
                .setMaxUnavailable(1)
                .setTimeoutMillis(MaintenanceLimits.TIMEOUT_MILLIS_DEFAULT)
                .setStableAfterMillis(MaintenanceLimits.STABLE_AFTER_MILLIS_DEFAULT)
                .mergeFrom(given)
                .build();
    }

    private static Set<String> names(String field, List<String> nodes) {
        require(Ranges.problem(field, nodes.size(), 0, NodeLimits.NODES_MAX));
        nodes.forEach(node -> require(Names.subdomainProblem(field, node)));
        return new TreeSet<>(nodes);
    }

    @Override
    public int level() {
        return FeatureLevels.MAINTENANCE;
    }

    @Override
    public boolean isExported() {
        return false;
    }

    /** A maintenance affects all tenants, but the message of an emptying batch names the job of one. */
    @Override
    public Optional<Maintenance> visible(ClusterState state, Maintenance object, String tenant) {
        Maintenance.Builder shown = object.toBuilder();
        for (MaintenanceBatch.Builder batch : shown.getStatusBuilder().getBatchesBuilderList()) {
            batch.setName(Maintenances.name(batch, state.shortNames()));
            if (!tenant.isEmpty() && batch.getPhase() == BatchPhase.BATCH_PHASE_EMPTYING) {
                batch.clearMessage();
            }
        }
        return Optional.of(shown.build());
    }

    /** Applying the original file again undoes neither a cancellation, nor a retry, nor a skip. */
    @Override
    protected Maintenance merge(StateTransaction txn, Caller caller, Optional<Maintenance> before, Maintenance given) {
        if (before.isEmpty()) {
            return given.toBuilder()
                    .setStatus(MaintenanceStatus.newBuilder()
                            .setPhase(MaintenancePhase.MAINTENANCE_PHASE_RUNNING)
                            .setStartedMillis(txn.timestampMillis())
                            .addAllBatches(MaintenanceBatches.of(txn.state(), given)))
                    .build();
        }
        Maintenance old = before.get();
        Set<String> skip = new TreeSet<>(old.getSkipList());
        skip.addAll(given.getSkipList());
        return given.toBuilder()
                .setCancelled(old.getCancelled() || given.getCancelled())
                .setRetries(Math.max(old.getRetries(), given.getRetries()))
                .clearSkip()
                .addAllSkip(skip)
                .setStatus(old.getStatus())
                .build();
    }

    @Override
    protected Maintenance put(StateTransaction txn, Maintenance maintenance) {
        Maintenance.Builder changed = maintenance.toBuilder();
        changed.getStatusBuilder().setRevision(txn.index());
        return super.put(txn, changed.build());
    }

    @Override
    protected Optional<Outcome> checkPut(ClusterState before, StateTransaction txn, List<Maintenance> changed) {
        return changed.stream()
                .flatMap(one -> MaintenanceConflicts.of(
                        Optional.ofNullable(in(before).get(one.getName())),
                        one,
                        in(txn.state()).values(),
                        txn)
                        .map(problem -> rejected(ErrorCode.ERROR_CODE_ILLEGAL_STATE, one.getName(), problem))
                        .stream())
                .findFirst();
    }

    @Override
    protected void onDelete(StateTransaction txn, Maintenance deleted) {
        MaintenanceClosures.endAll(txn, deleted);
    }
}

package io.surestate.statemachine.health;

import io.surestate.api.HookFailures;
import io.surestate.api.Roles;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.node.Closures;
import io.surestate.api.v1.Closure;
import io.surestate.api.v1.ClosureKind;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.HookFailure;
import io.surestate.api.v1.HookKind;
import io.surestate.api.v1.MaintenanceResult;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeHealth;
import io.surestate.api.v1.NodeHealthOrBuilder;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Pending changes to a node's health. {@link #commit} derives the closure of its health from them. Not thread-safe.
 */
public final class HealthEdit {
    private final StateTransaction txn;
    private final NodeStatus.Builder status;
    private final NodeHealth.Builder health;

    public HealthEdit(StateTransaction txn, NodeStatus.Builder status) {
        this.txn = txn;
        this.status = status;
        this.health = status.getHealth().toBuilder();
    }

    /** Edits a stored node, and writes it if that changed it. */
    public static Node apply(StateTransaction txn, Node node, Consumer<HealthEdit> change) {
        Node.Builder changed = node.toBuilder();
        HealthEdit edit = new HealthEdit(txn, changed.getStatusBuilder());
        change.accept(edit);
        edit.commit();
        return changed.getStatus().equals(node.getStatus()) ? node : txn.put(changed);
    }

    /** Takes in what the agent has found. */
    public HealthEdit reported(HealthReport report) {
        health.setRepairsMax(report.getRepairsMax());
        if (report.getRepairsMax() == 0) {
            health.clearRepairId();
        }
        if (report.getChecked()) {
            replace(HookKind.HOOK_KIND_CHECK, report.getFailedChecksList());
            if (health.getRepairId() != 0 && health.getRepairId() == report.getRepairedId()) {
                repaired(report.getRepairError());
            }
        }
        if (!report.getEpilogId().isEmpty() && !report.getEpilogId().equals(health.getEpilogId())) {
            health.setEpilogId(report.getEpilogId());
            set(HookFailure.newBuilder().setHook(HookKind.HOOK_KIND_EPILOG).setReason(report.getEpilogError()));
        }
        return this;
    }

    private void repaired(String error) {
        if (!health.getMaintenance().isEmpty() && txn.hasLevel(FeatureLevels.CLOSURES)) {
            health.setMaintenanceResult(MaintenanceResult.newBuilder()
                    .setMaintenance(health.getMaintenance())
                    .setError(error));
        }
        health.clearRepairId().setRepairError(error);
        if (error.isEmpty()) {
            clearJobHooks();
        }
    }

    /** Only another job could try them again, so they stay until somebody has seen to the node. */
    private void clearJobHooks() {
        replace(HookKind.HOOK_KIND_PROLOG, List.of());
        replace(HookKind.HOOK_KIND_EPILOG, List.of());
    }

    /** Records a failed prolog; {@code source}, which is not 0, is who may be the cause instead of the node. */
    public void prologFailed(int source, String reason) {
        // Once it has failed for two sources, the node is the cause.
        boolean onlySource = (health.getExcusedSource() == 0 || health.getExcusedSource() == source)
                && prolog().allMatch(before -> before.getSource() == source);
        set(HookFailure.newBuilder()
                .setHook(HookKind.HOOK_KIND_PROLOG)
                .setReason(reason)
                .setSource(onlySource ? source : 0));
    }

    public void prologPassed() {
        health.clearExcusedSource();
    }

    /** Withdraws a failed prolog that this source alone has caused. */
    public void excuse(int source) {
        if (prolog().anyMatch(failure -> failure.getSource() == source)) {
            replace(HookKind.HOOK_KIND_PROLOG, List.of());
            health.setExcusedSource(source);
        }
    }

    private Stream<HookFailure> prolog() {
        return health.getFailuresList().stream().filter(failure -> failure.getHook() == HookKind.HOOK_KIND_PROLOG);
    }

    public void beginRepair() {
        health.setRepairId(txn.index())
                .setRepairs(health.getRepairs() + 1)
                .setRepairStartedMillis(txn.timestampMillis())
                .clearRepairError();
    }

    /** Begins the repair that a rolling maintenance orders. It does not count as an attempt to mend a failure. */
    public void beginMaintenance(String name) {
        health.setRepairId(txn.index())
                .setMaintenance(name)
                .clearMaintenanceResult()
                .setRepairStartedMillis(txn.timestampMillis())
                .clearRepairError();
    }

    /** The operator has seen to the node. Failing checks stay, and so does the repair of a node that may still be running it. */
    public HealthEdit reset() {
        clearJobHooks();
        health.clearRepairs().clearRepairError().clearExcusedSource();
        if (status.getState() == NodeState.NODE_STATE_LOST) {
            health.clearRepairId();
        }
        return this;
    }

    private void set(HookFailure.Builder failure) {
        replace(failure.getHook(), List.of(failure.build()));
    }

    private void replace(HookKind hook, List<HookFailure> failures) {
        List<HookFailure> all = Stream.concat(
                        health.getFailuresList().stream().filter(other -> other.getHook() != hook), failures.stream())
                .sorted(Comparator.comparingInt(HookFailure::getHookValue))
                .toList();
        health.clearFailures().addAllFailures(all);
    }

    /** Writes the health and its closure into the status. */
    public void commit() {
        if (!isUnhealthy(status.getHealth())
                && isUnhealthy(health)
                && txn.timestampMillis() - health.getRepairStartedMillis() >= NodeLimits.REPAIRS_REMEMBERED_MILLIS) {
            health.clearRepairs().clearRepairStartedMillis().clearRepairError();
        }
        if (health.getRepairId() == 0) {
            health.clearMaintenance();
        }
        NodeHealth done = health.build();
        if (done.equals(NodeHealth.getDefaultInstance())) {
            status.clearHealth();
        } else {
            status.setHealth(done);
        }
        if (txn.hasLevel(FeatureLevels.CLOSURES)) {
            commitClosure(done);
        } else if (!status.hasCordon() || status.getCordon().getAutomatic()) {
            commitSingleCordon(done);
        }
    }

    private void commitClosure(NodeHealth done) {
        if (!isUnhealthy(done)) {
            Closures.remove(status, ClosureKind.CLOSURE_KIND_HEALTH, "");
            return;
        }
        Closures.put(
                status,
                Remediation.closure(status).orElse(Closure.getDefaultInstance()).toBuilder()
                        .setKind(ClosureKind.CLOSURE_KIND_HEALTH)
                        .setPrincipal(Roles.LEADER)
                        .setReason(reason(done)),
                txn.timestampMillis());
    }

    private void commitSingleCordon(NodeHealth done) {
        if (!isUnhealthy(done)) {
            status.clearCordon();
            return;
        }
        long since = status.hasCordon() ? status.getCordon().getSinceMillis() : Math.max(1, txn.timestampMillis());
        status.setCordon(status.getCordon().toBuilder()
                .setAutomatic(true)
                .setPrincipal(Roles.LEADER)
                .setSinceMillis(since)
                .setReason(reason(done)));
    }

    private static boolean isUnhealthy(NodeHealthOrBuilder health) {
        return health.getFailuresCount() > 0 || health.getRepairId() != 0;
    }

    private static String reason(NodeHealth health) {
        int count = health.getFailuresCount();
        return count == 0
                ? "repair in progress"
                : HookFailures.describe(health.getFailures(0)) + (count == 1 ? "" : " (and " + (count - 1) + " more)");
    }
}

package io.surestate.statemachine.ledger;

import io.surestate.api.DeviceCondition;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.CapacityChange;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.NodeCapacity;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.PoolMember;
import io.surestate.api.v1.PoolPhase;
import io.surestate.api.v1.PowerBudget;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Records in history what a command changed about usable capacity, which the live state forgets. Pure. */
public final class CapacityChanges {
    /** More than any one device draws. */
    private static final long AMPLE_WATTS = 10_000;

    private static final long CLOCK_STEP_MILLIS_MAX = 86_400_000;

    private CapacityChanges() {}

    /** Compares the transaction's state with the one on which it began. */
    @SuppressWarnings("ReferenceEquality") // Comparing the tables would cost as much as checking them.
    public static void record(ClusterState before, StateTransaction txn) {
        if (!txn.hasLevel(FeatureLevels.CAPACITY_HISTORY)) {
            return;
        }
        List<CapacityChange.Builder> rows = new ArrayList<>();
        Set<String> nodes = new TreeSet<>();
        Set<String> reservations = new TreeSet<>();
        for (Change change : txn.changes()) {
            if (change instanceof Change.NodePut put) {
                nodes.add(put.node().getName());
            } else if (change instanceof Change.NodeRemoved removed) {
                nodes.add(removed.name());
            } else if (change instanceof Change.ResourcePut put && put.object() instanceof AdvanceReservation) {
                reservations.add(put.name());
            } else if (change instanceof Change.ResourceDeleted deleted
                    && deleted.object() instanceof AdvanceReservation) {
                reservations.add(deleted.name());
            }
        }
        for (String name : nodes) {
            NodeCapacity was = capacityOf(before, name);
            NodeCapacity is = capacityOf(txn.state(), name);
            if (!was.equals(is)) {
                rows.add(
                        CapacityChange.newBuilder().setNode(name).setBefore(was).setAfter(is));
            }
        }
        for (String name : reservations) {
            CapacityChange.Builder row = CapacityChange.newBuilder().setReserved(name);
            Optional.ofNullable(ResourceKinds.RESERVATION.in(before).get(name)).ifPresent(row::setReservation);
            rows.add(row);
        }
        // The table is immutable, and is replaced when an allocation or a budget changes it.
        if (!nodes.isEmpty() || before.domains() != txn.state().domains()) {
            addBudgets(before, txn.state(), rows);
        }
        rows.forEach(row -> txn.add(
                new Change.CapacityChanged(row.setTimeMillis(txn.wallMillis()).build())));
    }

    /**
     * Returns a row with only a time if the wall clock has stepped back. Readers date no change later than the row after it, so a node that
     * a fast clock has registered counts from here on. A step of over a day gets no row, lest a broken clock redate all history.
     */
    public static Optional<Change> ofClockStep(ClusterMeta before, ClusterMeta after) {
        long back = before.getWallOffsetMillis() - after.getWallOffsetMillis();
        return back > 0 && back <= CLOCK_STEP_MILLIS_MAX && after.getFeatureLevel() >= FeatureLevels.CLOCK_STEP_ROWS
                ? Optional.of(new Change.CapacityChanged(CapacityChange.newBuilder()
                        .setTimeMillis(after.getTimeMillis() + after.getWallOffsetMillis())
                        .build()))
                : Optional.empty();
    }

    public static boolean isClockStep(CapacityChange row) {
        return row.getNode().isEmpty()
                && row.getBudget().isEmpty()
                && row.getReserved().isEmpty();
    }

    private static void addBudgets(ClusterState before, ClusterState after, List<CapacityChange.Builder> rows) {
        for (DomainAmount amount : after.domains().all()) {
            if (amount.object() instanceof PowerBudget budget) {
                boolean exhausted = isExhausted(after, amount);
                if (exhausted
                        != before.domains()
                                .get(amount.label())
                                .filter(earlier -> isExhausted(before, earlier))
                                .isPresent()) {
                    rows.add(CapacityChange.newBuilder()
                            .setBudget(budget.getName())
                            .setExhausted(exhausted));
                }
            }
        }
    }

    /** A node that is unknown or only planned has none. Below {@link FeatureLevels#USAGE_SUMS}, only devices count. */
    public static NodeCapacity capacityOf(ClusterState state, String node) {
        int level = state.meta().getFeatureLevel();
        return state.node(node)
                .filter(entry -> entry.registered() || entry.node().getStatus().hasPoolMember())
                .filter(entry -> level >= FeatureLevels.USAGE_SUMS
                        || entry.capacity().devices().totalMilli() > 0)
                .map(entry -> capacityOf(entry, level))
                .orElse(NodeCapacity.getDefaultInstance());
    }

    private static NodeCapacity capacityOf(NodeEntry entry, int level) {
        Predicate<DeviceCondition> heeded = FeatureLevels.deviceConditions(level);
        boolean hasUsableDevices =
                entry.schedulableAt(level) && entry.deviceConditions().stream().noneMatch(heeded);
        long cores =
                level >= FeatureLevels.USAGE_SUMS ? entry.capacity().cores().totalMilli() : 0;
        return NodeCapacity.newBuilder()
                .setDevicesMilli(entry.capacity().devices().totalMilli())
                .setUsableMilli(hasUsableDevices ? entry.usableDevices().totalMilli() : 0)
                .setCpuMilli(cores)
                .setUsableCpuMilli(entry.schedulableAt(level) ? cores : 0)
                .setOff(isOff(entry.node().getStatus()))
                .build();
    }

    private static boolean isOff(NodeStatus status) {
        PoolMember member = status.getPoolMember();
        return status.hasPoolMember() && member.getPhase() != PoolPhase.POOL_PHASE_ON && !member.hasFault();
    }

    /** Whether a budget could not power one more device, judged by its first member that has any. */
    public static boolean isExhausted(ClusterState state, DomainAmount budget) {
        return budget.free() < AMPLE_WATTS
                && state.nodes().stream()
                        .map(NodeEntry::node)
                        .filter(node -> node.getSpec().getDevicesCount() > 0 && budget.hasMember(node))
                        .findFirst()
                        .map(node -> node.getSpec().getDevices(0))
                        .filter(device -> budget.free()
                                < Math.max(1, device.getMinWatts() > 0 ? device.getMinWatts() : device.getMaxWatts()))
                        .isPresent();
    }
}

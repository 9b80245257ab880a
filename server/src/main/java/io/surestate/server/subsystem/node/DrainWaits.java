package io.surestate.server.subsystem.node;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.DrainWait;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Lists the work that still blocks a drain. Pure. */
final class DrainWaits {
    private DrainWaits() {}

    /**
     * The first owners of allocations on the node, by name.
     *
     * @param tenant the only one whose work is named; empty = all
     * @param reasons why a job that must leave is still there; empty = unknown
     */
    static List<DrainWait> of(
            ClusterState state, NodeEntry node, String tenant, Function<String, Optional<String>> reasons) {
        TreeMap<String, DrainWait> waits = new TreeMap<>();
        for (Allocation allocation : node.allocations()) {
            if (allocation.getState() != AllocationState.ALLOCATION_STATE_NOMINATED) {
                DrainWait wait = tenant.isEmpty() || tenant.equals(allocation.getTenant())
                        ? of(state, allocation, reasons)
                        : DrainWait.newBuilder()
                                .setWhat("work of other tenants")
                                .setAllocations(1)
                                .build();
                waits.merge(
                        wait.getWhat(),
                        wait,
                        (before, one) -> before.toBuilder()
                                .setAllocations(before.getAllocations() + 1)
                                .build());
            }
        }
        return waits.values().stream().limit(NodeLimits.DRAIN_WAITS_SHOWN).toList();
    }

    private static DrainWait of(ClusterState state, Allocation allocation, Function<String, Optional<String>> reasons) {
        String reason = allocation.getState() == AllocationState.ALLOCATION_STATE_RELEASING
                ? allocation.hasTask() ? "it is being stopped" : "its owner has not released it"
                : reasons.apply(allocation.getTask().getJobUid()).orElse("");
        DrainWait.Builder wait = DrainWait.newBuilder().setAllocations(1).setReason(reason);
        if (allocation.getState() == AllocationState.ALLOCATION_STATE_HELD) {
            return wait.setWhat("hold " + allocation.getHold())
                    .setReason("it is neither confirmed nor over")
                    .build();
        }
        if (!allocation.hasTask()) {
            boolean bound = allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND;
            return wait.setWhat("name " + allocation.getName() + " (tenant " + allocation.getTenant() + ")")
                    .setReason(bound ? "its owner releases it" : reason)
                    .build();
        }
        String uid = allocation.getTask().getJobUid();
        return wait.setWhat(state.job(uid)
                        .map(entry -> "job " + entry.job().getName() + " (tenant "
                                + entry.job().getTenant() + ")")
                        .orElse("job " + uid + ", removed by force"))
                .build();
    }
}

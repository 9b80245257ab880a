package io.surestate.testkit.sim;

import io.surestate.agent.core.NodeHealthService;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.HookKind;
import io.surestate.api.v1.RepairOrder;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Stands in for the checks and the repair hook of one machine. Like the real hook and its result, it outlives the agent. Not thread-safe. */
final class SimHealth implements NodeHealthService {
    private static final long REPAIR_MILLIS = 2_000;
    private static final int REPAIR_FAILS_ONE_IN = 8;
    private static final long CHECK_MILLIS = 3_000;
    private static final int CHECK_FAILS_ONE_IN = 8;

    private final SimWorld world;
    private final String node;
    private final HealthReport.Builder report =
            HealthReport.newBuilder().setRepairsMax(1).setChecked(true);
    private long ordered;
    private long running;
    private long endMillis;
    private long nextCheckMillis;

    SimHealth(SimWorld world, String node) {
        this.world = world;
        this.node = node;
    }

    @Override
    public void order(Optional<RepairOrder> repair) {
        ordered = repair.map(RepairOrder::getId).orElse(0L);
    }

    @Override
    public void poll(long bootMillis, BooleanSupplier idle) {
        long now = world.events().nowMillis();
        if (running != 0 && now >= endMillis) {
            end(happens(REPAIR_FAILS_ONE_IN) ? "simulated failure" : "");
        } else if (running == 0 && ordered != 0 && ordered != report.getRepairedId() && idle.getAsBoolean()) {
            running = ordered;
            endMillis = now + REPAIR_MILLIS;
        }
        if (world.settings().has(SimFeature.CLOSURES) && now >= nextCheckMillis) {
            nextCheckMillis = now + CHECK_MILLIS;
            report.clearFailedChecks();
            if (happens(CHECK_FAILS_ONE_IN)) {
                report.addFailedChecksBuilder()
                        .setHook(HookKind.HOOK_KIND_CHECK)
                        .setName("simulated");
            }
        }
    }

    boolean isInRepair() {
        return running != 0;
    }

    /** A hook that runs in this moment leaves no result. */
    void powerOff() {
        if (running != 0) {
            world.events().count("hook-cut-off");
            end("it left no result");
        }
    }

    private void end(String error) {
        if (error.isEmpty()) {
            world.invariants().closures().hookPassed(node, running);
        }
        report.setRepairedId(running).setRepairError(error);
        running = 0;
    }

    private boolean happens(int oneIn) {
        return !world.faults().over() && world.random().nextInt(oneIn) == 0;
    }

    @Override
    public Optional<HealthReport> report() {
        return Optional.of(report.build());
    }
}

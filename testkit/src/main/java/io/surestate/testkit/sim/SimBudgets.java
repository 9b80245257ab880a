package io.surestate.testkit.sim;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.CoolingState;
import io.surestate.api.v1.FabricPool;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.PowerBudget;
import io.surestate.log.v1.AdjustPower;
import io.surestate.log.v1.CoolingChange;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.testkit.check.BudgetRules;
import java.util.List;
import java.util.Random;

/**
 * Puts all nodes under one power budget and one fabric pool, and keeps changing both and the budget's cooling unit. In
 * the end there is enough of everything. Not thread-safe.
 */
final class SimBudgets {
    private static final int PAUSE_MILLIS = 8_000;
    private static final int ENOUGH = 1_000_000;
    private static final int POOL_BYTES_MAX = 12;

    private final SimWorld world;

    SimBudgets(SimWorld world) {
        this.world = world;
    }

    static NodeSpec rated(NodeSpec node) {
        NodeSpec.Builder rated = node.toBuilder().setAttachesPools(true);
        rated.getPowerBuilder().setBaseWatts(BudgetRules.BASE_WATTS);
        rated.getDevicesBuilderList()
                .forEach(device ->
                        device.setMinWatts(BudgetRules.DEVICE_WATTS / 3).setMaxWatts(BudgetRules.DEVICE_WATTS));
        return rated.build();
    }

    /** The same job, which may allow caps, be movable, and take pooled memory. */
    static Job varied(Job job, Random random) {
        Job.Builder varied = job.toBuilder();
        JobSpec.Builder spec = varied.getSpecBuilder().setMovable(random.nextBoolean());
        spec.getGroupsBuilder(0)
                .getResourcesBuilder()
                .setPooledMemoryBytes(spec.getOnLeaseEnd() == LeaseEnd.LEASE_END_KEEP ? random.nextInt(3) : 0)
                .getPowerBuilder()
                .setMinWatts(random.nextInt(3) * BudgetRules.DEVICE_WATTS / 3);
        return varied.build();
    }

    void begin() {
        Random random = world.random();
        boolean over = world.faults().over();
        int agents = world.settings().agents();
        long watts = agents * BudgetRules.BASE_WATTS + random.nextLong(agents * 2L * BudgetRules.DEVICE_WATTS);
        world.events().note("budget " + watts);
        world.client()
                .ask(
                        Envelope.newBuilder()
                                .setPutResources(PutResources.newBuilder()
                                        .addResources(ConfigResource.newBuilder()
                                                .setBudget(PowerBudget.newBuilder()
                                                        .setName("all")
                                                        .setCoolingUnit("cdu")
                                                        .setLimitWatts(over ? ENOUGH : watts)))
                                        .addResources(ConfigResource.newBuilder()
                                                .setFabricpool(FabricPool.newBuilder()
                                                        .setName("all")
                                                        .setType(FabricPoolType.FABRIC_POOL_TYPE_MEMORY)
                                                        .setCapacityBytes(
                                                                over ? ENOUGH : 1 + random.nextInt(POOL_BYTES_MAX))))),
                        done -> world.events().count("budget"));
        CoolingState cooling = over || random.nextInt(5) > 0
                ? CoolingState.COOLING_STATE_UNSPECIFIED
                : world.pick(List.of(CoolingState.COOLING_STATE_STALE, CoolingState.COOLING_STATE_FAULT));
        world.client()
                .ask(
                        Envelope.newBuilder()
                                .setAdjustPower(AdjustPower.newBuilder()
                                        .addCooling(CoolingChange.newBuilder()
                                                .setBudget("all")
                                                .setState(cooling))),
                        done -> world.events().count(cooling.name()));
        world.events().after(1 + random.nextInt(PAUSE_MILLIS), "", this::begin);
    }
}

package io.surestate.testkit.sim;

import io.surestate.api.node.Closures;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.UncordonNode;
import java.util.List;

/** Closes and opens nodes for several owners, who do not look at a node first, and cuts the power during repairs. Not thread-safe. */
record SimClosures(SimWorld world) {
    private static final List<String> OWNERS = List.of("", Closures.KUBERNETES, "rack=a", "hall=east");
    private static final int PAUSE_MILLIS = 600;
    private static final int CLEANUP_MILLIS = 3_000;
    private static final int CLOSES_ONE_IN = 6;
    private static final int CRASHES_ONE_IN = 3;

    /** Once the faults are over, it removes the closures that are left. */
    void begin() {
        if (world.faults().over()) {
            world.client()
                    .look(state -> state.cordonedNodes().stream()
                            .filter(node -> node.node().getStatus().getClosuresList().stream()
                                    .anyMatch(Closures::isRequested))
                            .forEach(world.operator()::open));
            world.events().after(CLEANUP_MILLIS, "", this::begin);
            return;
        }
        SimNode machine = world.pick(world.nodes());
        if (machine.isInRepair() && world.random().nextInt(CRASHES_ONE_IN) == 0) {
            machine.powerOff();
            world.events()
                    .after(world.faults().someTime(), "", () -> world.faults().bringBack(machine));
        }
        String node = machine.name();
        String owner = world.pick(OWNERS);
        boolean drain = world.random().nextBoolean();
        Envelope.Builder command = world.random().nextInt(CLOSES_ONE_IN) == 0
                ? Envelope.newBuilder()
                        .setCordonNode(CordonNode.newBuilder()
                                .setReason(drain ? "firmware" : "fan")
                                .setNode(node)
                                .setOwner(owner)
                                .setDrain(drain))
                : Envelope.newBuilder()
                        .setUncordonNode(UncordonNode.newBuilder()
                                .setNode(node)
                                .setOwner(owner)
                                .setDrain(drain));
        world.client().ask(command, done -> {});
        world.events().after(1 + world.random().nextInt(PAUSE_MILLIS), "", this::begin);
    }
}

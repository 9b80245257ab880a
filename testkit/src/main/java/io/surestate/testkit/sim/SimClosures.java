package io.surestate.testkit.sim;

import io.surestate.api.node.Closures;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.UncordonNode;
import java.util.List;

/** Closes and opens nodes for several owners, who do not look at a node first. Not thread-safe. */
record SimClosures(SimWorld world) {
    private static final List<String> OWNERS = List.of("", Closures.KUBERNETES, "rack=a", "hall=east");
    private static final int PAUSE_MILLIS = 600;
    private static final int CLOSES_ONE_IN = 6;

    /** The {@link SimOperator} removes what is left when the faults are over. */
    void begin() {
        if (world.faults().over()) {
            return;
        }
        String node = world.pick(world.nodes()).name();
        String owner = world.pick(OWNERS);
        boolean drain = world.random().nextBoolean();
        Envelope.Builder command = world.random().nextInt(CLOSES_ONE_IN) == 0
                ? Envelope.newBuilder()
                        .setCordonNode(CordonNode.newBuilder()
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

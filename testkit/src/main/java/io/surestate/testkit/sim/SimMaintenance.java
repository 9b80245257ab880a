package io.surestate.testkit.sim;

import io.surestate.api.Supernodes;
import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.Closure;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenancePhase;
import io.surestate.api.v1.ResourceRef;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.UncordonNode;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Optional;
import java.util.Random;

/** Starts one rolling maintenance after another, and pauses, retries, cancels and deletes them at random. Not thread-safe. */
final class SimMaintenance {
    private static final int PAUSE_MILLIS = 4_000;
    private static final int DEADLINE_MILLIS = 90_000;
    private static final int TIMEOUT_MILLIS = 15_000;
    private static final int STABLE_AFTER_MILLIS = 500;
    private static final int EVENT_ONE_IN = 12;

    private final SimWorld world;
    private int started;

    SimMaintenance(SimWorld world) {
        this.world = world;
    }

    /** Once the faults are over it starts no further one, and each that exists must finish by itself or after a retry. */
    void begin() {
        world.client().look(this::act);
        world.events().after(1 + world.random().nextInt(PAUSE_MILLIS), "", this::begin);
    }

    /** Names a maintenance that has not finished. */
    static Optional<String> unfinished(ClusterState state) {
        return open(state).map(one -> "maintenance " + one.getName() + " is " + one.getStatus());
    }

    private static Optional<Maintenance> open(ClusterState state) {
        return ResourceKinds.MAINTENANCE.in(state).values().stream()
                .filter(one -> !Maintenances.isFinished(one))
                .findFirst();
    }

    private void act(ClusterState state) {
        for (Maintenance one : ResourceKinds.MAINTENANCE.in(state).values()) {
            world.events().count(one.getStatus().getPhase().name());
            one.getStatus()
                    .getBatchesList()
                    .forEach(batch -> world.events().count(batch.getPhase().name()));
        }
        // The operator sees to the nodes that a maintenance has left cordoned.
        for (NodeEntry node : state.cordonedNodes()) {
            if (node.node().getStatus().getClosuresList().stream().anyMatch(Closure::getHandedOver)) {
                ask(Envelope.newBuilder()
                        .setUncordonNode(
                                UncordonNode.newBuilder().setNode(node.node().getName())));
            }
        }
        Optional<Maintenance> open = open(state);
        if (open.isPresent()) {
            steer(open.get());
        } else if (!world.faults().over()) {
            start(state);
        }
    }

    private void start(ClusterState state) {
        Random random = world.random();
        Maintenance.Builder maintenance = Maintenance.newBuilder()
                .setName("m" + started++)
                .setMaxUnavailable(1 + random.nextInt(2))
                .setMoveJobs(random.nextBoolean())
                .setTimeoutMillis(TIMEOUT_MILLIS)
                .setStableAfterMillis(STABLE_AFTER_MILLIS);
        world.nodes().forEach(node -> maintenance.addNodes(node.name()));
        if (world.settings().has(SimFeature.IMEX_CHANNELS) && random.nextBoolean()) {
            maintenance.setLevel(Supernodes.NVLINK);
        }
        if (random.nextInt(3) == 0) {
            maintenance.setDeadlineMillis(state.meta().getTimeMillis()
                    + state.meta().getWallOffsetMillis()
                    + random.nextInt(DEADLINE_MILLIS));
        }
        put(maintenance);
    }

    private void steer(Maintenance present) {
        Maintenance.Builder changed = present.toBuilder().setPaused(happens());
        if (present.getStatus().getPhase() == MaintenancePhase.MAINTENANCE_PHASE_FAILED) {
            changed.setRetries(present.getStatus().getRetries() + 1);
        }
        if (happens()) {
            changed.addSkip(world.pick(world.nodes()).name());
        }
        if (!happens()) {
            put(changed);
        } else if (world.random().nextBoolean()) {
            put(changed.setCancelled(true));
        } else {
            ask(Envelope.newBuilder()
                    .setDeleteResources(DeleteResources.newBuilder()
                            .addResources(ResourceRef.newBuilder()
                                    .setKind("maintenance")
                                    .setName(present.getName()))));
        }
    }

    private boolean happens() {
        return !world.faults().over() && world.random().nextInt(EVENT_ONE_IN) == 0;
    }

    private void put(Maintenance.Builder maintenance) {
        ask(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder()
                        .addResources(ResourceKinds.MAINTENANCE
                                .wrap(ResourceKinds.MAINTENANCE.admit(maintenance.build()))
                                .setExpectedRevision(maintenance.getRevision()))));
    }

    private void ask(Envelope.Builder command) {
        world.client().ask(command, done -> {});
    }
}

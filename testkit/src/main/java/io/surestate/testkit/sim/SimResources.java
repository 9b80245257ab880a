package io.surestate.testkit.sim;

import com.google.protobuf.TextFormat;
import io.surestate.api.ConfigResources;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ResourceRef;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.statemachine.state.ClusterState;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Keeps one configured object as an operator wants it, who looks at the cluster now and then. Not thread-safe. */
final class SimResources {
    private static final int PAUSE_MILLIS = 8_000;
    private static final int DELETED_ONE_IN = 6;

    private final SimWorld world;

    SimResources(SimWorld world) {
        this.world = world;
    }

    /**
     * Declares an object again and again while faults last, and perhaps deletes it. Afterwards it is declared only if it differs.
     *
     * @param wanted what it should be now
     * @param holds whether the cluster has that
     */
    void keep(Supplier<ConfigResource> wanted, Predicate<ClusterState> holds) {
        if (world.faults().over()) {
            world.client().look(state -> {
                if (!holds.test(state)) {
                    put(wanted.get());
                }
            });
        } else if (world.settings().has(SimFeature.RESOURCE_CHANGES)
                && world.random().nextInt(DELETED_ONE_IN) == 0) {
            delete(wanted.get());
        } else {
            put(wanted.get());
        }
        world.events().after(1 + world.random().nextInt(PAUSE_MILLIS), "", () -> keep(wanted, holds));
    }

    private void put(ConfigResource resource) {
        world.events()
                .note("put " + TextFormat.printer().emittingSingleLine(true).printToString(resource));
        world.client()
                .ask(
                        Envelope.newBuilder()
                                .setPutResources(PutResources.newBuilder().addResources(resource)),
                        done -> world.events().count(ConfigResources.kind(resource)));
    }

    private void delete(ConfigResource resource) {
        world.events().note("delete " + ConfigResources.path(resource));
        ResourceRef.Builder reference = ResourceRef.newBuilder()
                .setKind(ConfigResources.kind(resource))
                .setName(ConfigResources.name(resource));
        world.client()
                .ask(
                        Envelope.newBuilder()
                                .setDeleteResources(DeleteResources.newBuilder().addResources(reference)),
                        done -> world.events().count(done.hasRejected() ? "delete-refused" : "deleted"));
    }
}

package io.surestate.statemachine.replay;

import io.surestate.api.ConfigResources;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.Service;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Draws the commands that put and delete a service, a power budget and a fabric pool, and that start the service's replicas. */
record RandomResources(Random random, ClusterState state) {
    static final String PEER = "east";

    static Envelope region(String name) {
        ConfigResource.Builder resource = ConfigResource.newBuilder();
        resource.getRegionBuilder().setName(name).setLocal(!name.equals(PEER));
        return put(resource.build());
    }

    Optional<Envelope> next() {
        List<ConfigResource> all = List.of(service(), budget(), fabricPool());
        return switch (random.nextInt(6)) {
            case 0, 1, 2 -> Optional.of(put(all.get(random.nextInt(all.size()))));
            case 3 ->
                ResourceKinds.SERVICE.in(state).values().stream().findFirst().map(RandomResources::startReplica);
            default -> Optional.of(delete(all));
        };
    }

    /** Deletes some of the objects in one command, which is refused as a whole while the fabric pool is in use. */
    private Envelope delete(List<ConfigResource> all) {
        Envelope.Builder command = Envelope.newBuilder();
        command.getDeleteResourcesBuilder().setIgnoreMissing(true);
        for (ConfigResource resource : all) {
            if (random.nextBoolean()) {
                command.getDeleteResourcesBuilder()
                        .addResourcesBuilder()
                        .setKind(ConfigResources.kind(resource))
                        .setName(ConfigResources.name(resource));
            }
        }
        return command.build();
    }

    private static Envelope startReplica(Service service) {
        Envelope.Builder command = Envelope.newBuilder();
        command.getReconcileServiceBuilder()
                .setService(ResourceKinds.SERVICE.nameOf(service))
                .setSeenRevision(service.getStatus().getRevision())
                .setStatus(service.getStatus())
                .setSubmissions(1)
                .getJobBuilder()
                .setTenant(Commands.TENANT)
                .setSpec(service.getTemplate())
                .getReplicaOfBuilder()
                .setService(service.getName());
        return command.build();
    }

    private static ConfigResource service() {
        ConfigResource.Builder resource = ConfigResource.newBuilder();
        resource.getServiceBuilder().setName("web").setTenant(Commands.TENANT).setTemplate(Commands.gang(1));
        return resource.build();
    }

    /** Each of the nodes takes one watt, and so does each allocation. */
    private ConfigResource budget() {
        ConfigResource.Builder resource = ConfigResource.newBuilder();
        resource.getBudgetBuilder().setName("rack").setUnratedNodeWatts(1).setLimitWatts(7 + random.nextInt(5));
        return resource.build();
    }

    private ConfigResource fabricPool() {
        ConfigResource.Builder resource = ConfigResource.newBuilder();
        resource.getFabricpoolBuilder()
                .setName("cxl")
                .setType(FabricPoolType.FABRIC_POOL_TYPE_MEMORY)
                .setCapacityBytes(2 + random.nextInt(4));
        return resource.build();
    }

    static Envelope put(ConfigResource resource) {
        Envelope.Builder command = Envelope.newBuilder();
        command.getPutResourcesBuilder().addResources(resource);
        return command.build();
    }
}

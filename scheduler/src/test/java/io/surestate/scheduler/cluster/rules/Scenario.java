package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.AcceleratorModel;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.QueueSettings;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.PutTenant;
import io.surestate.log.v1.SetAccelerator;
import io.surestate.log.v1.SetQueueSettings;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.List;
import java.util.function.Consumer;

/**
 * A random cluster with all that happens to it.
 *
 * @param parts are one for the whole cluster, or two that share no node
 * @param jobs makes further jobs of the first part
 */
record Scenario(
        List<Host> hosts,
        List<Part> parts,
        QueueSettings settings,
        Driver.Mode mode,
        List<Event> events,
        JobGenerator jobs) {
    /** The part is -1 if the event concerns all. */
    record Event(int part, Consumer<Driver> action) {}

    boolean hasOneTenant() {
        return parts.size() > 1 && parts.get(0).submitters().equals(parts.get(1).submitters());
    }

    /** Returns the cluster before the first event. */
    Driver begin(Observer observer) {
        VirtualCluster cluster = VirtualCluster.empty();
        cluster.advance(TestCluster.START);
        hosts.forEach(host -> NodeActions.register(cluster, host));
        for (String model : List.of("a", "b")) {
            cluster.apply(Envelope.newBuilder()
                    .setSetAccelerator(SetAccelerator.newBuilder()
                            .setAccelerator(AcceleratorModel.newBuilder()
                                    .setModel(model)
                                    .addClasses(model))));
        }
        if (settings.getSerializedSize() > 0) {
            cluster.apply(Envelope.newBuilder()
                    .setSetQueueSettings(SetQueueSettings.newBuilder().setSettings(settings)));
        }
        PutResources.Builder resources = PutResources.newBuilder();
        for (Part part : parts) {
            if (!part.hosts().get(0).pool().isEmpty()) {
                NodePool.Builder pool =
                        NodePool.newBuilder().setName(part.hosts().get(0).pool());
                part.hosts().forEach(host -> pool.addNodes(host.name()));
                resources.addResources(ResourceKinds.POOL.wrap(ResourceKinds.POOL.admit(pool.build())));
            }
            part.tenants()
                    .forEach(tenant -> cluster.apply(Envelope.newBuilder()
                            .setPutTenant(
                                    PutTenant.newBuilder().setTenant(tenant).setCreate(true))));
            part.classes()
                    .forEach(one ->
                            resources.addResources(ResourceKinds.JOB_CLASS.wrap(ResourceKinds.JOB_CLASS.admit(one))));
        }
        if (resources.getResourcesCount() > 0) {
            cluster.apply(Envelope.newBuilder().setPutResources(resources));
        }
        return new Driver(hosts, cluster, mode, observer);
    }
}

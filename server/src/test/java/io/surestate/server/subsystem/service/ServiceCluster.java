package io.surestate.server.subsystem.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.ProbeResult;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.Tenant;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.PutResources;
import io.surestate.server.ServerCore;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.subsystem.job.JobAdmission;
import io.surestate.server.subsystem.power.PowerController;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A leader with nodes of one GPU each, and one service whose replicas take a node. A replica is ready unless its command is {@code
 * broken}. Every second it checks what a service promises.
 */
final class ServiceCluster {
    static final String KEY = "default/chat";

    final BatchCluster cluster;
    /** The load that the replicas share once they have been ready; empty = they have no reading. */
    OptionalDouble load = OptionalDouble.empty();
    /** The names of replicas whose probe fails. */
    final Set<String> failing = new HashSet<>();

    /** The names of replicas that have no reading. */
    final Set<String> unread = new HashSet<>();

    int fewestReady = Integer.MAX_VALUE;
    int mostLive;
    private int nodes;

    ServiceCluster(int count) {
        this(new LoneServer(), count);
    }

    ServiceCluster(LoneServer server, int count) {
        ServerCore core = server.core();
        ControllerContext context = core.controllerContext();
        PowerController power = new PowerController(context, core.agents().telemetry()::enforcedCap, Runnable::run);
        ServiceController services = new ServiceController(
                context,
                new ServiceController.Sources(
                        core.agents().telemetry().probes(),
                        List.of(core.scheduling()::blockedPreemptions, power::blockedMoves),
                        core.scheduling()::published,
                        (view, job) -> JobAdmission.admit(job, job.getTenant(), job.getPrincipal())),
                Runnable::run);
        List.of(power, services).forEach(core.controllers()::add);
        server.log().lead(1);
        server.settle();
        cluster = new BatchCluster(server);
        cluster.onHeartbeat(this::probe);
        IntStream.range(0, count).forEach(any -> node(spec -> {}));
    }

    void node(Consumer<NodeSpec.Builder> more) {
        cluster.node("n" + nodes++, 4, spec -> {
            spec.setMasterPorts("20000-20999")
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY);
            more.accept(spec);
        });
    }

    static void oneGpu(TaskGroup.Builder group) {
        group.getResourcesBuilder()
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(1);
    }

    private void probe(String node, Heartbeat.Builder heartbeat) {
        ClusterState state = cluster.view().state();
        for (Allocation allocation : state.node(node).orElseThrow().allocations()) {
            state.job(allocation.getTask().getJobUid())
                    .map(JobEntry::job)
                    .filter(Job::hasReplicaOf)
                    .ifPresent(job -> {
                        boolean ready =
                                !job.getSpec().getGroups(0).getCommand(0).equals("broken")
                                        && !failing.contains(job.getName());
                        ProbeResult.Builder result = heartbeat
                                .addProbesBuilder()
                                .setAllocationId(allocation.getId())
                                .setReady(ready)
                                .setMessage(ready ? "" : "GET /health: status 503");
                        List<String> serving = status().getReplicasList().stream()
                                .filter(replica -> replica.getState() == ReplicaState.REPLICA_STATE_READY
                                        || replica.getState() == ReplicaState.REPLICA_STATE_UNREADY)
                                .map(Replica::getName)
                                .toList();
                        if (!unread.contains(job.getName())) {
                            load.ifPresent(
                                    all -> result.setLoad(serving.contains(job.getName()) ? all / serving.size() : 0));
                        }
                    });
        }
    }

    static Service.Builder spec(String command, int replicas) {
        Service.Builder service =
                Service.newBuilder().setName("chat").setTenant("default").setReplicas(replicas);
        service.getReadinessBuilder().setStartupTimeoutMillis(30_000).setUnreadyTimeoutMillis(60_000);
        service.getRolloutBuilder().setStableAfterMillis(0);
        oneGpu(service.getTemplateBuilder()
                .addPorts("http")
                .addGroupsBuilder()
                .setName("g")
                .setCount(1)
                .addCommand(command));
        return service;
    }

    void put(ConfigResource.Builder resource) {
        Outcome outcome = cluster.run(Envelope.newBuilder()
                .setPrincipal("anonymous")
                .setPutResources(PutResources.newBuilder().addResources(resource)));
        assertThat(outcome.getRejected().getMessage()).isEmpty();
    }

    void apply(Service.Builder service) {
        put(ConfigResource.newBuilder().setService(ResourceKinds.SERVICE.admit(service.build())));
    }

    /** Applies it, waits until it is ready, and begins the statistics anew. */
    void start(Service.Builder service) {
        apply(service);
        pass(10);
        assertThat(ready()).as("%s", status()).hasSize(status().getDesired());
        fewestReady = Integer.MAX_VALUE;
        mostLive = 0;
    }

    void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            cluster.advanceSeconds(1);
            cluster.assertConsistent();
            fewestReady = Math.min(fewestReady, ready().size());
            mostLive = Math.max(mostLive, (int) status().getReplicasList().stream()
                    .filter(replica -> replica.getState() != ReplicaState.REPLICA_STATE_STOPPING)
                    .count());
        }
    }

    Service service() {
        return ReadyReplicas.services(cluster.view().state()).getOrDefault(KEY, Service.getDefaultInstance());
    }

    ServiceStatus status() {
        return service().getStatus();
    }

    List<Replica> ready() {
        return ReadyReplicas.of(cluster.view().state(), service());
    }

    List<Long> versions() {
        return ready().stream().map(Replica::getVersion).toList();
    }

    void drain(String node, long deadlineMillis) {
        cluster.run(Envelope.newBuilder()
                .setCordonNode(
                        CordonNode.newBuilder().setNode(node).setDrain(true).setDeadlineAfterMillis(deadlineMillis)));
    }

    void allowPreemption() {
        put(ConfigResource.newBuilder()
                .setTenant(Tenant.newBuilder().setName("default").setWeight(1).setPreemptLowerPriority(true)));
    }

    int runningTasks(String job) {
        return (int) cluster.tasks(job).stream()
                .filter(task -> task.getState() == TaskState.TASK_STATE_RUNNING)
                .count();
    }
}

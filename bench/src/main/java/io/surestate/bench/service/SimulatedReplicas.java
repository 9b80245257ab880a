package io.surestate.bench.service;

import io.surestate.api.limits.ServiceLimits;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.ProbeResult;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.Tenant;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.service.ServicePlanner;
import io.surestate.scheduler.service.ServiceSignals;
import io.surestate.scheduler.service.ServiceStep;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.server.subsystem.job.JobAdmission;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Runs the servers' service planner on a virtual cluster, and takes the place of the agents and programs of the replicas. Not thread-safe. */
final class SimulatedReplicas implements ServiceSignals {
    static final String TENANT = "default";

    private final VirtualCluster cluster;
    private final Startup startup;
    private final ServicePlanner planner = new ServicePlanner();
    private final Map<String, Start> starts = new HashMap<>();
    private final Map<String, Integer> gauges = new HashMap<>();

    /** Says how a replica starts that has just been placed. */
    interface Startup {
        Start begin(Job replica, Task task, long nowMillis);
    }

    /** Holds the times at which a replica's program starts, and at which it is ready. */
    record Start(long runsMillis, long readyMillis) {}

    /** Lets the tenant's jobs preempt by priority. */
    SimulatedReplicas(VirtualCluster cluster, Startup startup) {
        this.cluster = cluster;
        this.startup = startup;
        put(ConfigResource.newBuilder()
                .setTenant(Tenant.newBuilder().setName(TENANT).setWeight(1).setPreemptLowerPriority(true)));
    }

    static NodeSpec.Builder node() {
        NodeSpec.Builder node = NodeSpec.newBuilder().setMemoryBytes(1L << 40).setMasterPorts("20000-20999");
        node.addNumaBuilder()
                .addAllCoreIds(
                        IntStream.range(0, Assumptions.GPUS_PER_NODE).boxed().toList());
        IntStream.range(0, Assumptions.GPUS_PER_NODE)
                .forEach(ordinal -> node.addDevicesBuilder()
                        .setOrdinal(ordinal)
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY));
        return node;
    }

    /** Returns a group of one task with so many GPUs. */
    static TaskGroup.Builder group(int gpus) {
        TaskGroup.Builder group =
                TaskGroup.newBuilder().setName("main").setCount(1).addCommand("run");
        group.getResourcesBuilder()
                .setCpuMillicores(100)
                .setMemoryBytes(1L << 30)
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(gpus);
        return group;
    }

    /** Creates or changes a service that scales, and that has a higher priority than other jobs. */
    void apply(String name, TaskGroup.Builder group, int min, Assumptions assumed) {
        Service.Builder service = Service.newBuilder().setName(name).setTenant(TENANT);
        service.getTemplateBuilder().setPriority(1).addPorts("http").addGroups(group);
        service.getReadinessBuilder().setStartupTimeoutMillis(ServiceLimits.WAIT_MILLIS_MAX);
        service.getScalingBuilder()
                .setMin(min)
                .setMax(assumed.replicasMax())
                .addMetrics("requests")
                .setTarget(assumed.target)
                .setDownDelayMillis(1_000L * assumed.downDelaySeconds);
        put(ConfigResource.newBuilder().setService(ResourceKinds.SERVICE.admit(service.build())));
    }

    private void put(ConfigResource.Builder resource) {
        cluster.apply(
                Envelope.newBuilder().setPutResources(PutResources.newBuilder().addResources(resource)));
    }

    /** Sets what the replicas of a service report together. */
    void setGauge(String service, int load) {
        gauges.put(service, load);
    }

    /** Lets the planner submit and stop replicas. */
    void plan(long now) {
        for (ServiceStep step : planner.plan(cluster.state(), this, now)) {
            cluster.apply(Envelope.newBuilder()
                    .setReconcileService(
                            step.command().getSubmissions() == 0
                                    ? step.command()
                                    : step.submitting(JobAdmission.admit(step.request(), TENANT, "server"))));
        }
    }

    /** Starts and ends the tasks of replicas, as their agents would. */
    void run(long now) {
        for (Service service : services()) {
            for (Replica replica : service.getStatus().getReplicasList()) {
                cluster.state().job(replica.getJobUid()).ifPresent(entry -> {
                    boolean stopDue = now - replica.getSinceMillis() >= service.getStopDelayMillis();
                    entry.tasks().forEach(task -> run(entry.job(), task, stopDue, now));
                });
            }
        }
    }

    private void run(Job replica, Task task, boolean stopDue, long now) {
        if (task.getState() == TaskState.TASK_STATE_ALLOCATED) {
            if (starts.computeIfAbsent(task.getAllocationId(), first -> startup.begin(replica, task, now))
                            .runsMillis()
                    <= now) {
                cluster.start(replica.getUid());
            }
        } else if (task.getState() == TaskState.TASK_STATE_STOPPING && stopDue) {
            starts.remove(task.getAllocationId());
            cluster.stop(replica.getUid());
        }
    }

    private List<Service> services() {
        return List.copyOf(ReadyReplicas.services(cluster.state()).values());
    }

    /** Counts the replicas that hold resources. */
    int placed() {
        return starts.size();
    }

    int ready() {
        return services().stream()
                .mapToInt(service -> ReadyReplicas.of(cluster.state(), service).size())
                .sum();
    }

    /** The planner uses only the sum of the readings, so one ready replica reports all of the load. */
    @Override
    public Optional<ProbeResult> probe(String node, String allocationId) {
        String uid = cluster.state()
                .allocation(node, allocationId)
                .orElseThrow()
                .getTask()
                .getJobUid();
        Service service = ReadyReplicas.serviceOf(
                        cluster.state(), cluster.state().job(uid).orElseThrow().job())
                .orElseThrow();
        boolean reportsAll = service.getStatus().getReplicasList().stream()
                .filter(replica -> replica.getState() == ReplicaState.REPLICA_STATE_READY)
                .limit(1)
                .anyMatch(replica -> replica.getJobUid().equals(uid));
        Start start = starts.get(allocationId);
        ProbeResult.Builder result =
                ProbeResult.newBuilder().setReady(start != null && start.readyMillis() <= cluster.timeMillis());
        Optional.ofNullable(gauges.get(service.getName())).ifPresent(load -> result.setLoad(reportsAll ? load : 0));
        return Optional.of(result.build());
    }

    @Override
    public Optional<Job> finished(String uid) {
        return Optional.empty();
    }

    @Override
    public BackfillReservations backfill() {
        return BackfillReservations.NONE;
    }

    @Override
    public Map<String, Integer> blockedStops() {
        return Map.of();
    }
}

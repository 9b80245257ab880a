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
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.scheduler.cluster.backfill.BackfillReservations;
import io.surestate.scheduler.service.ServicePlanner;
import io.surestate.scheduler.service.ServiceSignals;
import io.surestate.scheduler.service.ServiceStep;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.server.subsystem.job.JobAdmission;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.sim.driver.ReplayHooks;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.query.ReadyReplicas;
import io.surestate.statemachine.state.value.Shares;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.IntStream;

/**
 * A service that scales, beside an elastic training job of lower priority, on the servers' planner, queue and ledger. In place of agents,
 * it starts tasks at once, reports a replica ready after the load time, and reads the gauge once in each probe period. Single use.
 */
final class ScaledSplit implements Split, ServiceSignals {

    private static final String TENANT = "default";

    /** How often the planner and the queue run. */
    private static final long PASS_MILLIS = 1_000;

    private final VirtualCluster cluster = VirtualCluster.empty();
    private final ReplayDriver driver = new ReplayDriver(cluster, ReplayHooks.NONE);
    private final ServicePlanner planner = new ServicePlanner();
    private final Map<String, Long> readyMillis = new HashMap<>();
    private final Assumptions assumed;
    private final String training;
    private OptionalDouble gauge = OptionalDouble.empty();
    private Shares shares = new Shares(0, 0, 0);
    private long sinceMillis;

    /** Begins with this many ready replicas. */
    ScaledSplit(int replicas, Assumptions assumed) {
        this.assumed = assumed;
        IntStream.range(0, assumed.nodes).forEach(number -> cluster.register("n" + number, node()));
        put(ConfigResource.newBuilder()
                .setTenant(Tenant.newBuilder().setName(TENANT).setWeight(1).setPreemptLowerPriority(true)));
        apply(replicas);
        Job.Builder job = Job.newBuilder().setName("train");
        job.getSpecBuilder()
                .setResizeTimeMillis(1_000L * assumed.resizeSeconds)
                .addGroups(group().setCount(assumed.places()).setMinCount(1));
        training = cluster.submit(JobAdmission.admit(job.build(), TENANT, "trainer"))
                .getUid();
        long deadline = 1_000L * assumed.loadSeconds + ServiceLimits.STARTUP_TIMEOUT_MILLIS_DEFAULT;
        while (step(0).ready() < replicas) {
            if (cluster.timeMillis() > deadline) {
                throw new BenchmarkFailed("the first replicas did not become ready");
            }
        }
        apply(1);
    }

    private static NodeSpec node() {
        NodeSpec.Builder node = NodeSpec.newBuilder().setMemoryBytes(1L << 40).setMasterPorts("20000-20999");
        node.addNumaBuilder()
                .addAllCoreIds(
                        IntStream.range(0, Assumptions.GPUS_PER_NODE).boxed().toList());
        IntStream.range(0, Assumptions.GPUS_PER_NODE)
                .forEach(ordinal -> node.addDevicesBuilder()
                        .setOrdinal(ordinal)
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY));
        return node.build();
    }

    private TaskGroup.Builder group() {
        TaskGroup.Builder group =
                TaskGroup.newBuilder().setName("main").setCount(1).addCommand("run");
        group.getResourcesBuilder()
                .setCpuMillicores(100)
                .setMemoryBytes(1L << 30)
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(assumed.gpus);
        return group;
    }

    private void apply(int min) {
        Service.Builder service = Service.newBuilder().setName("chat").setTenant(TENANT);
        service.getTemplateBuilder().setPriority(1).addPorts("http").addGroups(group());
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

    @Override
    public Shares step(int load) {
        sinceMillis += RequestQueue.STEP_MILLIS;
        if (sinceMillis >= PASS_MILLIS) {
            sinceMillis = 0;
            shares = pass(load);
        }
        return shares;
    }

    private Shares pass(int load) {
        long now = cluster.timeMillis() + PASS_MILLIS;
        driver.advanceTo(now);
        if (now % ServiceLimits.PERIOD_MILLIS_DEFAULT == 0) {
            gauge = OptionalDouble.of(load);
        }
        planner.plan(cluster.state(), this, now).forEach(this::commit);
        driver.pass();
        cluster.start(training);
        service().getStatus().getReplicasList().forEach(replica -> run(replica, now));
        return new Shares(
                ready().size(), readyMillis.size(), (int) cluster.state().job(training).orElseThrow().tasks().stream()
                        .filter(task -> task.getState() == TaskState.TASK_STATE_RUNNING)
                        .count());
    }

    private void commit(ServiceStep step) {
        cluster.apply(Envelope.newBuilder()
                .setReconcileService(
                        step.command().getSubmissions() == 0
                                ? step.command()
                                : step.submitting(JobAdmission.admit(step.request(), TENANT, "server"))));
    }

    private void run(Replica replica, long now) {
        for (Task task : cluster.state().job(replica.getJobUid()).stream()
                .flatMap(job -> job.tasks().stream())
                .toList()) {
            if (task.getState() == TaskState.TASK_STATE_ALLOCATED) {
                readyMillis.put(task.getAllocationId(), now + 1_000L * assumed.loadSeconds);
                cluster.start(replica.getJobUid());
            } else if (task.getState() == TaskState.TASK_STATE_STOPPING
                    && now - replica.getSinceMillis() >= service().getStopDelayMillis()) {
                readyMillis.remove(task.getAllocationId());
                cluster.stop(replica.getJobUid());
            }
        }
    }

    private Service service() {
        return ReadyReplicas.services(cluster.state()).values().iterator().next();
    }

    private List<Replica> ready() {
        return ReadyReplicas.of(cluster.state(), service());
    }

    /** The planner uses only the sum of the readings, so one ready replica reports all of the load. */
    @Override
    public Optional<ProbeResult> probe(String node, String allocationId) {
        String job = cluster.state()
                .allocation(node, allocationId)
                .orElseThrow()
                .getTask()
                .getJobUid();
        boolean reportsAll = service().getStatus().getReplicasList().stream()
                .filter(replica -> replica.getState() == ReplicaState.REPLICA_STATE_READY)
                .limit(1)
                .anyMatch(replica -> replica.getJobUid().equals(job));
        ProbeResult.Builder result = ProbeResult.newBuilder()
                .setReady(readyMillis.getOrDefault(allocationId, Long.MAX_VALUE) <= cluster.timeMillis());
        gauge.ifPresent(load -> result.setLoad(reportsAll ? load : 0));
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

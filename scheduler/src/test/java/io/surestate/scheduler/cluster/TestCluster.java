package io.surestate.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.JobGates;
import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.v1.AcceleratorModel;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.NodeConditionList;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.NumaNode;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.QueueSettings;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.StatusReport;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.api.v1.WaitReason;
import io.surestate.log.v1.CreateReservation;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutTenant;
import io.surestate.log.v1.ReportTasks;
import io.surestate.log.v1.SetAccelerator;
import io.surestate.log.v1.SetQueueSettings;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.scheduler.virtual.VirtualScheduler;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Runs a queue on a virtual cluster whose jobs run for given times. */
public final class TestCluster {
    public static final long MINUTE = 60_000;
    public static final long HOUR = 60 * MINUTE;
    /** The clock starts at 2027-01-15T08:00:00Z. */
    public static final long START = 1_800_000_000_000L;

    public final VirtualCluster cluster;
    public final ClusterQueue queue;
    /** Holds pairs of the preempting job, empty for a reservation, and its victim. */
    public final List<List<String>> preemptions = new ArrayList<>();

    /** Sees each plan before it is committed. */
    public Consumer<Plan> observer = plan -> {};

    private final VirtualScheduler scheduler;
    private final Map<String, Long> runTimes = new HashMap<>();
    private final Map<String, Long> starts = new HashMap<>();
    private int plansAtThisTime;

    public TestCluster() {
        this(VirtualCluster.empty());
    }

    /** Goes on from a state, as a new leader does. */
    public TestCluster(VirtualCluster cluster) {
        this(cluster, new ClusterQueue(new SplittableRandom(1)));
    }

    /** Goes on likewise, with a queue that knows the past. */
    public TestCluster(VirtualCluster cluster, ClusterQueue queue) {
        this.cluster = cluster;
        this.queue = queue;
        cluster.advance(START);
        scheduler = new VirtualScheduler(cluster, queue);
        cluster.state().jobs().forEach(entry -> queue.update(entry.job()));
    }

    /** Adds nodes of 16 cores and 64 GiB, named by their model: {@code h-0}. */
    public TestCluster nodes(int count, String model, int gpus) {
        NodeSpec.Builder spec = NodeSpec.newBuilder()
                .setMemoryBytes(64L << 30)
                .addNuma(NumaNode.newBuilder()
                        .addAllCoreIds(IntStream.range(0, 16).boxed().toList()));
        IntStream.range(0, gpus)
                .forEach(ordinal -> spec.addDevicesBuilder()
                        .setOrdinal(ordinal)
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setModel(model)
                        .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY));
        IntStream.range(0, count).forEach(node -> cluster.register(model + "-" + node, spec.build()));
        cluster.apply(Envelope.newBuilder()
                .setSetAccelerator(SetAccelerator.newBuilder()
                        .setAccelerator(
                                AcceleratorModel.newBuilder().setModel(model).addClasses(model))));
        return this;
    }

    public static Quota devices(String resource, long count) {
        return Quota.newBuilder()
                .addDevices(Countable.newBuilder().setName(resource).setAmount(count))
                .build();
    }

    public TestCluster tenant(String name, Consumer<TenantUpdate.Builder> fields) {
        TenantUpdate.Builder update = TenantUpdate.newBuilder().setName(name);
        fields.accept(update);
        cluster.apply(Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder()
                        .setTenant(update)
                        .setCreate(state().policy().tenant(name).isEmpty())));
        return this;
    }

    public void reserve(AdvanceReservation.Builder reservation) {
        cluster.apply(Envelope.newBuilder()
                .setCreateReservation(CreateReservation.newBuilder().setReservation(reservation)));
    }

    /** Reports the health of a node's first device. */
    public void health(String node, DeviceHealth health) {
        report(node, report -> report.addDevicesBuilder().setHealth(health).setReason("Xid 79"));
    }

    /** Replaces the node's conditions. */
    public void conditions(String node, String... names) {
        report(node, report -> {
            NodeConditionList.Builder list = report.getConditionsBuilder();
            List.of(names)
                    .forEach(name -> list.addConditionsBuilder().setName(name).setReason("repair it"));
        });
    }

    /** Fails the first task of a running job and stops the others. Returns that task's node. */
    public String fail(String name, String reason) {
        String uid = live(name).getUid();
        Task task = state().job(uid).orElseThrow().tasks().get(0);
        report(
                task.getNode(),
                report -> report.addTasksBuilder()
                        .setAllocationId(task.getAllocationId())
                        .setEpoch(state().allocation(task.getNode(), task.getAllocationId())
                                .orElseThrow()
                                .getEpoch())
                        .setState(TaskState.TASK_STATE_FAILED)
                        .setExitCode(1)
                        .setReason(reason));
        cluster.stop(uid);
        return task.getNode();
    }

    void report(String node, Consumer<StatusReport.Builder> content) {
        NodeStatus status = state().node(node).orElseThrow().node().getStatus();
        StatusReport.Builder report =
                StatusReport.newBuilder().setNodeEpoch(status.getEpoch()).setSequence(status.getReportSequence() + 1);
        content.accept(report);
        cluster.apply(Envelope.newBuilder()
                .setReportTasks(ReportTasks.newBuilder().setNode(node).setReport(report)));
    }

    /** Returns the nodes of a job's placed tasks. */
    public List<String> nodesOf(String name) {
        return state().job(live(name).getUid()).orElseThrow().tasks().stream()
                .map(Task::getNode)
                .filter(node -> !node.isEmpty())
                .toList();
    }

    /** Keeps the tasks of a job from stopping when it is preempted, as an epilog that hangs does. */
    public void hang(String name) {
        scheduler.leaveStopping(live(name).getUid());
    }

    /** Lets the queue see what nodes report. */
    public void observe(NodeSignals signals) {
        scheduler.observe(signals);
    }

    public void starvationLimit(long millis) {
        cluster.apply(Envelope.newBuilder()
                .setSetQueueSettings(SetQueueSettings.newBuilder()
                        .setSettings(QueueSettings.newBuilder().setStarvationLimitMillis(millis))));
    }

    public void minimumRunTime(long millis) {
        Envelope.Builder settings = Envelope.newBuilder();
        settings.getSetQueueSettingsBuilder().getSettingsBuilder().setMinRunMillis(millis);
        cluster.apply(settings);
    }

    /** Returns a job of one group; a limit of 0 means none. */
    public static Job.Builder job(String tenant, String name, int tasks, int gpus, long limit) {
        Job.Builder job = Job.newBuilder().setName(name).setTenant(tenant).setPrincipal(Roles.ANONYMOUS);
        Resources.Builder resources = job.getSpecBuilder()
                .setScheduler(Names.SCHEDULER_DEFAULT)
                .setType(JobType.JOB_TYPE_BATCH)
                .setTimeLimitMillis(limit)
                .addGroupsBuilder()
                .setName("g")
                .setCount(tasks)
                .addCommand("train")
                .getResourcesBuilder();
        if (gpus > 0) {
            resources.addDevicesBuilder().setKind(DeviceKind.DEVICE_KIND_GPU).setCount(gpus);
        }
        return job;
    }

    /** Submits without a pass. The job runs until its limit, or for ever. */
    public void submit(Job.Builder job) {
        long limit = job.getSpec().getTimeLimitMillis();
        submit(job, limit == 0 ? Long.MAX_VALUE / 2 : limit);
    }

    public void submit(Job.Builder job, long runTime) {
        runTimes.put(job.getName(), runTime);
        cluster.submit(job.build());
    }

    /** Submits, and schedules what can start. */
    public void run(Job.Builder job) {
        submit(job);
        settle();
    }

    public void settle() {
        plansAtThisTime = 0;
        scheduler.settle(this::committing);
    }

    private void committing(Plan plan) {
        assertThat(++plansAtThisTime).as("plans without an event between them").isLessThan(500);
        observer.accept(plan);
        String preemptor = state().job(plan.getGangs(0).getJobUid())
                .map(entry -> entry.job().getName())
                .orElse("");
        scheduler.victims(plan).forEach(victim -> preemptions.add(List.of(preemptor, victim.getName())));
        plan.getGangsList()
                .forEach(gang -> state().job(gang.getJobUid())
                        .filter(entry -> JobGates.isSchedulable(entry.job()))
                        .ifPresent(entry -> starts.put(entry.job().getName(), now() - START)));
    }

    /** Lets time pass, event by event. */
    public void pass(long millis) {
        long until = now() + millis;
        settle();
        while (now() < until) {
            long nextEnd = running().stream().mapToLong(this::endOf).min().orElse(until);
            cluster.advance(Math.min(until, Math.min(nextEnd, queue.nextPlanMillis())));
            running().stream().filter(job -> endOf(job) <= now()).forEach(job -> cluster.finish(job.getUid()));
            settle();
        }
    }

    private long endOf(Job job) {
        String name = job.hasElement() ? job.getElement().getArrayName() : job.getName();
        return job.getStatus().getAllocatedMillis() + runTimes.getOrDefault(name, Long.MAX_VALUE / 2);
    }

    public List<Job> running() {
        return state().jobs().stream()
                .map(JobEntry::job)
                .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING)
                .filter(job -> !job.getStatus().hasArray())
                .toList();
    }

    public List<String> runningNames() {
        return running().stream().map(Job::getName).toList();
    }

    /** Returns when a job was last placed, counted from {@link #START}, or -1 if it never was. */
    public long startOf(String name) {
        return starts.getOrDefault(name, -1L);
    }

    public Job live(String name) {
        return state().jobs().stream()
                .map(JobEntry::job)
                .filter(job -> job.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    public String reason(String name) {
        return queue.waits().reason(live(name).getUid()).orElseThrow();
    }

    /** Returns the code without its prefix, and its subject. */
    public String waitReason(String name) {
        WaitReason reason = queue.waits().waitReason(live(name));
        return (reason.getCode().name().replace("WAIT_CODE_", "") + " " + reason.getSubject()).strip();
    }

    /** Returns the devices of a tenant and its descendants, counted from the ledger. */
    public long gpus(String tenant) {
        TenantTree tree = new TenantTree(state().policy().tenants());
        return state().nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .filter(allocation -> tree.path(allocation.getTenant()).contains(tenant))
                .mapToLong(allocation -> allocation.getClaim().getDevicesCount())
                .sum();
    }

    public QueueSnapshot snapshot(String name) {
        return queue.snapshot(job -> job.getName().equals(name), 1);
    }

    public ClusterState state() {
        return cluster.state();
    }

    public long now() {
        return cluster.timeMillis();
    }
}

package io.surestate.sim.site;

import com.google.protobuf.Message;
import io.surestate.api.ConfigResources;
import io.surestate.api.Names;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.jobclass.ClassAdmission;
import io.surestate.scheduler.jobclass.ClassRefusal;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.scheduler.virtual.VirtualScheduler;
import io.surestate.sim.Progress;
import io.surestate.statemachine.job.SubmissionLimits;
import io.surestate.statemachine.resource.InvalidResourceException;
import io.surestate.statemachine.resource.ResourceKind;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/**
 * Replays recorded jobs on the servers' admission, scheduler and state machine. A job arrives when it became eligible, takes equal
 * shares of as many nodes as it had, and runs as long as it did; if it is preempted, it starts from the beginning. Single use.
 */
public final class SiteReplay {
    private static final long HOUR = 3_600_000;

    /** The end of a job's run that began at {@code start}. */
    private record End(long time, long start, String uid) {}

    private final VirtualCluster cluster = VirtualCluster.empty();
    private final ClusterQueue queue = ClusterQueue.withoutReasons(new SplittableRandom(1));
    private final VirtualScheduler scheduler = new VirtualScheduler(cluster, queue);
    private final PriorityQueue<End> ends =
            new PriorityQueue<>(Comparator.comparingLong(End::time).thenComparing(End::uid));
    private final Map<String, ReplayedJob> live = new LinkedHashMap<>();
    private final Map<String, End> running = new HashMap<>();
    private final List<ReplayedJob> done = new ArrayList<>();
    private final boolean countsMemory;
    private final Progress progress;

    /**
     * @param rules of which tenants, job classes and queue settings count
     * @param countsMemory false if Slurm did not allocate memory, so that the recorded amounts mean nothing
     */
    public SiteReplay(List<Node> nodes, List<ConfigResource> rules, boolean countsMemory, Progress progress) {
        this.countsMemory =
                countsMemory && nodes.stream().allMatch(node -> node.getSpec().getMemoryBytes() > 0);
        this.progress = progress;
        for (Node node : nodes) {
            cluster.register(
                    node.getName(),
                    node.getSpec().toBuilder()
                            .setMemoryBytes(Math.max(1 << 20, node.getSpec().getMemoryBytes()))
                            .build());
        }
        List<ConfigResource> admitted = rules.stream()
                .filter(rule -> rule.hasTenant() || rule.hasJobclass() || rule.hasQueuesettings())
                .map(SiteReplay::withoutPastUsage)
                .map(rule -> admit(ResourceKinds.of(rule).orElseThrow(), rule))
                .toList();
        if (!admitted.isEmpty()) {
            cluster.apply(Envelope.newBuilder()
                    .setPutResources(PutResources.newBuilder().addAllResources(admitted)));
        }
    }

    /** It was measured after the recorded jobs. */
    private static ConfigResource withoutPastUsage(ConfigResource rule) {
        return rule.hasTenant()
                ? rule.toBuilder()
                        .setTenant(rule.getTenant().toBuilder().clearPastUsage())
                        .build()
                : rule;
    }

    private static <T extends Message> ConfigResource admit(ResourceKind<T> kind, ConfigResource rule) {
        try {
            return kind.wrap(kind.admit(kind.cast(ConfigResources.object(rule))))
                    .build();
        } catch (InvalidResourceException invalid) {
            throw new ClusterRefusal(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT, ConfigResources.path(rule) + ": " + invalid.getMessage());
        }
    }

    /** The nodes, each with the partitions that it is in. */
    public List<NodeSpec> nodes() {
        return cluster.state().nodes().stream()
                .map(entry -> entry.node().getSpec())
                .toList();
    }

    /** Replays jobs, which must be in the order in which they became eligible. */
    public List<ReplayedJob> play(List<RecordedJob> jobs) {
        int next = 0;
        while (next < jobs.size() || !ends.isEmpty()) {
            long time = Math.min(
                    next < jobs.size() ? jobs.get(next).eligible() : Long.MAX_VALUE,
                    ends.isEmpty() ? Long.MAX_VALUE : ends.element().time());
            boolean mayStartSooner = live.size() > running.size() && !ends.isEmpty();
            cluster.advance(mayStartSooner ? Math.min(time, cluster.timeMillis() + HOUR) : time);
            while (!ends.isEmpty() && ends.element().time() <= cluster.timeMillis()) {
                finish(ends.remove());
            }
            for (; next < jobs.size() && jobs.get(next).eligible() <= cluster.timeMillis(); next++) {
                submit(jobs.get(next), next);
            }
            scheduler.settle(this::committing);
        }
        live.values()
                .forEach(job -> done.add(ReplayedJob.notRun(
                        job.recorded(), "it fits on no nodes of its partition, or not within its tenant's maximum")));
        return List.copyOf(done);
    }

    private void finish(End end) {
        if (running.remove(end.uid(), end)) {
            cluster.finish(end.uid());
            done.add(Objects.requireNonNull(live.remove(end.uid())));
            progress.done(1);
        }
    }

    private void submit(RecordedJob recorded, int index) {
        try {
            Job job = SubmissionLimits.withDefaults(
                    cluster.state(), ClassAdmission.admit(cluster.state(), job(recorded, index)));
            live.put(cluster.submit(job).getUid(), ReplayedJob.notRun(recorded, ""));
        } catch (ClassRefusal | ClusterRefusal refused) {
            done.add(ReplayedJob.notRun(recorded, String.valueOf(refused.getMessage())));
            progress.done(1);
        }
    }

    /** Classes that the rules do not have at all are left out, as sbatch does. */
    private Job job(RecordedJob recorded, int index) {
        Collection<JobClass> classes =
                ResourceKinds.JOB_CLASS.in(cluster.state()).values();
        Job.Builder job = Job.newBuilder()
                .setName("j" + index)
                .setTenant(recorded.account().isEmpty() ? "default" : Names.ofAccount(recorded.account()))
                .setPrincipal(recorded.user());
        TaskGroup.Builder group = job.getSpecBuilder()
                .setScheduler(Names.SCHEDULER_DEFAULT)
                .setType(JobType.JOB_TYPE_BATCH)
                .setJobClass(classes.stream().anyMatch(one -> !one.getQos()) ? recorded.partition() : "")
                .setQos(classes.stream().anyMatch(JobClass::getQos) ? recorded.qos() : "")
                .setTimeLimitMillis(recorded.timeLimit())
                .addGroupsBuilder()
                .setName("main")
                .setCount(recorded.nodes());
        if (recorded.nodes() > 1) {
            group.getTopologyBuilder().setSpread("node");
        }
        Resources.Builder share = group.getResourcesBuilder()
                .setCpuMillicores(1_000 * each(recorded.cpus(), recorded))
                .setMemoryBytes(countsMemory ? each(recorded.memoryBytes() >> 20, recorded) << 20 : 0);
        if (recorded.gpus() > 0) {
            share.addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setCount((int) each(recorded.gpus(), recorded))
                    .setShareMilli(1_000);
        }
        return job.build();
    }

    /** Beyond this no node is large enough, and nothing overflows. */
    private static long each(long amount, RecordedJob job) {
        return Math.min(1 << 30, (amount + job.nodes() - 1) / job.nodes());
    }

    private void committing(Plan plan) {
        scheduler.victims(plan).forEach(victim -> running.remove(victim.getUid()));
        long now = cluster.timeMillis();
        for (GangPlacement gang : plan.getGangsList()) {
            if (gang.getPlacementsCount() > 0 && !running.containsKey(gang.getJobUid())) {
                ReplayedJob job = Objects.requireNonNull(live.get(gang.getJobUid()));
                live.put(gang.getJobUid(), job.startedAt(now));
                End end = new End(now + job.recorded().run(), now, gang.getJobUid());
                running.put(end.uid(), end);
                ends.add(end);
            }
        }
    }
}

package io.surestate.scheduler.cluster.claim;

import io.surestate.api.GroupSize;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.scheduler.AvoidedNodes;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.SuspectNodes;
import io.surestate.scheduler.cluster.usage.ChannelFilters;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.jobclass.JobGrant;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A job that wants resources.
 *
 * @param gang is the request
 * @param millis how long the job may keep what it gets
 * @param predicted how long it is expected to keep that
 * @param places how many tasks and spares it must get, or 0 if any placement will do
 */
public record Claimant(
        Kind kind, Job job, PendingGang gang, QuotaAccounts accounts, long millis, long predicted, int places) {
    private Claimant(Kind kind, Job job, PendingGang gang, QuotaAccounts accounts, long millis, int places) {
        this(kind, job, gang, accounts, millis, millis, places);
    }

    /** Why it wants them. */
    public enum Kind {
        START,

        /** A running gang adds tasks or spares. */
        GROWTH,

        /** A gang replaces tasks or moves after a fault, and its time limit begins anew. */
        RESTART,
        /** A gang leaves a drained or unhealthy node. It works until then, and its time limit begins anew. */
        MIGRATION
    }

    /** Returns the claim of a queued job. */
    public static Claimant starting(UsageTracker tracker, PendingJobs.Entry entry) {
        return new Claimant(
                Kind.START, entry.job(), entry.gang(tracker), entry.accounts(), JobFacts.limit(entry.job()), 0);
    }

    /** Returns the claim of a nominated job to start elsewhere. */
    public static Claimant starting(UsageTracker tracker, Job job) {
        PendingGang gang = gang(tracker, job, JobFacts.toPlace(job), List.of(), SuspectNodes.forGrowth(job));
        return new Claimant(Kind.START, job, gang, tracker.rules().accounts(job), JobFacts.limit(job), 0);
    }

    /** Returns the claim of a running gang at this timestamp, for all that it lacks. */
    public static Claimant growing(UsageTracker tracker, JobEntry entry, long now) {
        Job job = entry.job();
        long expires = ClusterTime.expiryOf(job).timestamp(tracker.state());
        long left = expires == Long.MAX_VALUE ? QueuedJob.UNLIMITED : expires - now;
        List<PendingGang.Joined> joined = Stream.concat(
                        entry.tasks().stream()
                                .filter(task -> task.getState() != TaskState.TASK_STATE_PENDING)
                                .map(task -> joined(tracker, task)),
                        tracker.state().sparesOf(job.getUid()).stream().map(held -> joined(tracker, held)))
                .toList();
        PendingGang gang = gang(tracker, job, growable(entry), joined, SuspectNodes.forGrowth(job));
        return new Claimant(Kind.GROWTH, job, gang, tracker.rules().accounts(job), left, 0);
    }

    /** A gang of which a task has ended wants no more than it has. */
    private static JobSpec growable(JobEntry entry) {
        if (entry.finalTasks() == 0) {
            return entry.job().getSpec();
        }
        JobSpec.Builder spec = entry.job().getSpec().toBuilder();
        for (TaskGroup.Builder group : spec.getGroupsBuilderList()) {
            if (!entry.isIndependent(group.getName())) {
                group.setTargetCount(GroupSize.min(group.build())).setSpares(0);
            }
        }
        return spec.build();
    }

    /** Returns the claim of a running job for what its independent groups lack of their minimum. */
    public static Claimant restoring(UsageTracker tracker, JobEntry entry, long now) {
        Claimant all = growing(tracker, entry, now);
        return new Claimant(Kind.RESTART, all.job, all.gang.smallest(), all.accounts, all.millis, 0);
    }

    /** Returns the claim of a running gang that gives up all its tasks in order to move. */
    public static Claimant moving(UsageTracker tracker, Job job) {
        PendingGang gang = gang(tracker, job, job.getSpec(), List.of(), SuspectNodes.forGrowth(job));
        return new Claimant(Kind.RESTART, job, gang, tracker.rules().accounts(job), JobFacts.limit(job), 0);
    }

    /** Returns the claim of a running gang that must leave one of its nodes. */
    public static Claimant migrating(UsageTracker tracker, Job job) {
        PendingGang gang = gang(tracker, job, JobFacts.toPlace(job), List.of(), Set.of());
        return new Claimant(Kind.MIGRATION, job, gang, tracker.rules().accounts(job), JobFacts.limit(job), 0);
    }

    /** Returns the claim of a gang that restarts in place, for its minimum size. Further tasks and spares join once it runs. */
    public static Claimant replacing(UsageTracker tracker, Job job, List<Allocation> kept) {
        Set<String> excluded = new TreeSet<>(SuspectNodes.forGrowth(job));
        excluded.addAll(job.getStatus().getRestart().getSuspectNodesList());
        Stream<PendingGang.Joined> independent = tracker.state().job(job.getUid()).stream()
                .flatMap(entry -> entry.independentTasks().stream())
                .filter(task -> task.getState() != TaskState.TASK_STATE_PENDING)
                .map(task -> joined(tracker, task));
        PendingGang any = gang(
                tracker,
                job,
                job.getSpec(),
                Stream.concat(kept.stream().map(held -> joined(tracker, held)), independent)
                        .toList(),
                excluded);
        PendingGang gang = any.withVariants(any.variants().stream()
                        .filter(variant -> any.variants().size() == 1
                                || kept.stream().allMatch(one -> isOf(tracker, variant, one)))
                        .toList())
                .avoiding(any.avoided().excludingOnly(excluded))
                .smallest();
        int missing = job.getSpec().getGroupsList().stream()
                .mapToInt(group -> Math.max(0, GroupSize.min(group) - tasks(gang, group)))
                .sum();
        return new Claimant(Kind.RESTART, job, gang, tracker.rules().accounts(job), JobFacts.limit(job), missing);
    }

    private static PendingGang gang(
            UsageTracker tracker, Job job, JobSpec spec, List<PendingGang.Joined> joined, Set<String> excluded) {
        return new PendingGang(
                job.getUid(),
                job.getGeneration(),
                job.getStatus().getAttempt(),
                tracker.state().accelerators().alternatives(spec),
                joined,
                AvoidedNodes.of(job, excluded)
                        .withOversized(JobGrant.of(tracker.state(), job).oversized())
                        .withFiles(tracker.fileSystems().filterFor(job))
                        .withChannel(
                                joined.isEmpty()
                                        ? ChannelFilters.forStart(tracker.state(), job)
                                        : ChannelFilters.forGrowth(tracker.state(), job)));
    }

    private static PendingGang.Joined joined(UsageTracker tracker, Allocation held) {
        return joined(tracker, held.getTask().getGroup(), held.getTask().getIndex(), held.getNode(), held.getClaim());
    }

    private static PendingGang.Joined joined(UsageTracker tracker, Task task) {
        Claim claim = tracker.state()
                .allocation(task.getNode(), task.getAllocationId())
                .map(Allocation::getClaim)
                .orElse(Claim.getDefaultInstance());
        return joined(tracker, task.getGroup(), task.getIndex(), task.getNode(), claim);
    }

    private static PendingGang.Joined joined(UsageTracker tracker, String group, int index, String node, Claim claim) {
        Set<String> vendors = devices(tracker, node, claim)
                .filter(device -> device.getKind() == DeviceKind.DEVICE_KIND_GPU)
                .map(Device::getVendor)
                .collect(Collectors.toCollection(TreeSet::new));
        return new PendingGang.Joined(group, index, node, tracker.spec(node).getDomainsList(), vendors);
    }

    private static Stream<Device> devices(UsageTracker tracker, String node, Claim claim) {
        return tracker.spec(node).getDevicesList().stream()
                .filter(device ->
                        claim.getDevicesList().stream().anyMatch(share -> share.getOrdinal() == device.getOrdinal()));
    }

    /** Returns whether an allocation has the devices that this alternative asks for, so that the gang does not mix models. */
    private static boolean isOf(UsageTracker tracker, JobSpec variant, Allocation kept) {
        Set<String> models = devices(tracker, kept.getNode(), kept.getClaim())
                .map(Device::getModel)
                .collect(Collectors.toCollection(TreeSet::new));
        return variant.getGroupsList().stream()
                .filter(group -> group.getName().equals(kept.getTask().getGroup()))
                .flatMap(group -> group.getResources().getDevicesList().stream())
                .allMatch(request -> request.getModel().isEmpty() || models.contains(request.getModel()));
    }

    /** Counts the tasks of a group that have joined, without its spares. */
    public static int tasks(PendingGang gang, TaskGroup group) {
        return (int) gang.joined().stream()
                .filter(one -> one.group().equals(group.getName()) && one.index() < group.getCount())
                .count();
    }

    /** Returns the claim with another request, of which it must get so many tasks and spares. */
    public Claimant asking(PendingGang other, int count) {
        return new Claimant(kind, job, other, accounts, millis, predicted, count);
    }

    /** Returns the claim of a job that is predicted to run for so long. */
    public Claimant runningFor(long runTime) {
        return new Claimant(kind, job, gang, accounts, millis, runTime, places);
    }

    /** Returns a gang with only the tasks that the request adds, for sums of what it needs. */
    public PendingGang missing() {
        if (gang.joined().isEmpty()) {
            return gang;
        }
        List<JobSpec> variants = new ArrayList<>();
        for (JobSpec variant : gang.variants()) {
            JobSpec.Builder missing = JobSpec.newBuilder();
            for (TaskGroup group : variant.getGroupsList()) {
                int count = GroupSize.target(group) - tasks(gang, group);
                if (count > 0) {
                    missing.addGroupsBuilder()
                            .setCount(places == 0 ? count : Math.min(places, count))
                            .setResources(group.getResources());
                }
            }
            variants.add(missing.build());
        }
        return gang.withVariants(variants);
    }

    /** Returns what the job's smallest task takes. */
    public static Quantities leastTask(UsageTracker tracker, Job job) {
        return job.getSpec().getGroupsList().stream()
                .map(group -> tracker.meter().perTask(group.getResources()))
                .min(Comparator.comparingInt(QuotaMeter::size))
                .orElse(Quantities.ZERO);
    }
}

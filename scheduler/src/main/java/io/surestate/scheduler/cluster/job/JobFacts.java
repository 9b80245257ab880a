package io.surestate.scheduler.cluster.job;

import io.surestate.api.GroupSize;
import io.surestate.api.JobGates;
import io.surestate.api.JobTypes;
import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.TimeLimits;
import io.surestate.api.VendorVariants;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationRef;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.QueueSettings;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.filter.NodeFilters;
import io.surestate.scheduler.gang.GroupRequest;
import io.surestate.scheduler.learning.JobKind;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.queue.RunHistory;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads from jobs and settings what the queue needs. Times are timestamps in milliseconds. Pure. */
public final class JobFacts {

    private JobFacts() {}

    /** Returns the queue settings with their defaults filled in. */
    public static QueueSettings settings(ClusterMeta meta) {
        return QueueSettings.newBuilder()
                .setStarvationLimitMillis(SchedulingLimits.STARVATION_LIMIT_MILLIS_DEFAULT)
                .setHalfLifeMillis(SchedulingLimits.HALF_LIFE_MILLIS_DEFAULT)
                .mergeFrom(meta.getQueueSettings())
                .build();
    }

    /** Returns whether the built-in scheduler places the job. */
    public static boolean isOwn(Job job) {
        return job.getSpec().getScheduler().equals(Names.SCHEDULER_DEFAULT);
    }

    /** Returns whether the built-in queue decides when the job gets resources: it is its own, or it waits for a turn that is claimed. */
    public static boolean isQueued(Job job) {
        return isOwn(job) || (job.getStatus().hasTurn() && !hasItsTurn(job));
    }

    /** Returns whether resources are held for the job until its external scheduler places it. */
    public static boolean hasItsTurn(Job job) {
        return !job.getStatus().getTurn().getHold().isEmpty();
    }

    /** Returns the job as the queue may plan it. An external scheduler neither lowers a time limit nor chooses a partition. */
    public static Job asQueued(Job job) {
        return isOwn(job)
                ? job
                : job.toBuilder()
                        .setSpec(job.getSpec().toBuilder()
                                .clearMinTimeLimitMillis()
                                .clearClassChoices())
                        .build();
    }

    public static boolean isExclusive(JobSpec spec) {
        return spec.getGroupsList().stream().anyMatch(TaskGroup::getExclusive);
    }

    /** Returns whether several tasks of the job can start only if they share a domain. */
    public static boolean requiresDomain(JobSpec spec) {
        return GroupSize.places(spec) > 1
                && (GroupRequest.requiresDomain(spec.getTopology())
                        || spec.getGroupsList().stream()
                                .anyMatch(group -> GroupRequest.requiresDomain(group.getTopology())));
    }

    /** Returns the job's time limit, or {@link QueuedJob#UNLIMITED} if it has none. */
    public static long limit(Job job) {
        return job.getSpec().getTimeLimitMillis() == 0
                ? QueuedJob.UNLIMITED
                : job.getSpec().getTimeLimitMillis();
    }

    /** Returns the shortest limit with which the job may start. */
    public static long shortestLimit(Job job) {
        return TimeLimits.canBeLowered(job.getSpec()) ? job.getSpec().getMinTimeLimitMillis() : limit(job);
    }

    /**
     * Returns when the job's last attempt got its resources, or else when the job first ran, or 0 if neither is known.
     */
    public static long startedAt(Job job) {
        JobStatus status = job.getStatus();
        return status.getAllocatedMillis() != 0 ? status.getAllocatedMillis() : status.getStartedMillis();
    }

    /** Returns when the job was submitted. For an element, that is when its array was. A requeue by its owner counts as a submission. */
    public static long queuedSince(Job job) {
        long ofArray = job.getElement().getArrayCreatedMillis();
        return Math.max(
                ofArray != 0 ? ofArray : job.getCreatedMillis(), job.getStatus().getRequeuedMillis());
    }

    /** Returns how long a gang does no work when it restarts, also to change its size. */
    public static long restartMillis(JobSpec spec) {
        return spec.hasResizeTimeMillis() ? spec.getResizeTimeMillis() : SchedulingLimits.RESIZE_TIME_MILLIS_DEFAULT;
    }

    /** Returns the spec by which a job is placed. The tasks of a replica serve together, so they prefer one domain. */
    public static JobSpec toPlace(Job job) {
        return job.hasReplicaOf() && job.getSpec().getMaxDomains() == 0
                ? job.getSpec().toBuilder().setMaxDomains(1).build()
                : job.getSpec();
    }

    /** Returns the part of a spec on which placement depends, without programs and policies. */
    public static JobSpec needs(JobSpec spec) {
        JobSpec.Builder needs = JobSpec.newBuilder()
                .setType(spec.getType())
                .setTopology(spec.getTopology())
                .setMaxDomains(spec.getMaxDomains());
        if (JobTypes.effective(spec) != spec.getType()) {
            needs.getClassificationBuilder().setType(JobTypes.effective(spec));
        }
        for (TaskGroup group : spec.getGroupsList()) {
            needs.addGroups(NodeFilters.fieldsOf(group)
                    .setName(group.getName())
                    .setCount(group.getCount())
                    .setMinCount(group.getMinCount())
                    .setTargetCount(group.getTargetCount())
                    .addAllVendors(VendorVariants.namesOnly(group))
                    .setSpares(group.getSpares())
                    .setResources(group.getResources())
                    .setTopology(group.getTopology()));
        }
        return needs.build();
    }

    /** Returns what the job takes at its minimum size, on the preferred model. */
    public static Quantities request(ClusterState state, QuotaMeter meter, JobSpec spec) {
        return meter.atLeast(
                state.accelerators().alternatives(spec).stream().findFirst().orElse(spec));
    }

    /**
     * Converts a job for the queue. Its size is not part of its {@link JobKind kind}, because on real logs that makes
     * predictions worse.
     */
    public static QueuedJob queued(long id, Job job, Quantities request) {
        int size = QuotaMeter.size(request);
        TaskGroup first = job.getSpec().getGroups(0);
        int kind = Long.hashCode(JobKind.of(job).fingerprint());
        int user = Objects.hash(job.getTenant(), job.getPrincipal(), first.getUser()) & Integer.MAX_VALUE;
        return new QueuedJob(
                id,
                job.getTenant(),
                job.getSpec().getPriority(),
                user,
                kind,
                queuedSince(job),
                limit(job),
                limit(job),
                size);
    }

    /**
     * Returns the run time to learn from a finished job. There is none if it was cancelled, or if it restarted and so
     * may have resumed from a checkpoint.
     */
    public static OptionalLong runTime(Job finished) {
        JobStatus status = finished.getStatus();
        boolean ranOnce = startedAt(finished) != 0 && !JobGates.hasRestarted(finished) && !status.hasArray();
        return ranOnce && status.getPhase() != JobPhase.JOB_PHASE_CANCELLED
                ? OptionalLong.of(Math.max(0, status.getFinishedMillis() - startedAt(finished)))
                : OptionalLong.empty();
    }

    /** Returns the bound allocations and spares of a running job. */
    public static List<Allocation> allocations(ClusterState state, JobEntry entry) {
        return Stream.concat(
                        entry.tasks().stream()
                                .flatMap(task -> state.allocation(task.getNode(), task.getAllocationId()).stream())
                                .filter(allocation -> allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND),
                        state.sparesOf(entry.job().getUid()).stream())
                .toList();
    }

    /**
     * Names another job in a text for the reader's owner. With authentication, the jobs of other tenants stay
     * anonymous.
     */
    public static String nameFor(Job reader, Job other) {
        return reader.getPrincipal().equals(Roles.ANONYMOUS)
                        || reader.getTenant().equals(other.getTenant())
                ? "job " + other.getName()
                : "a job of another tenant";
    }

    /** Returns a job's expected run time in milliseconds, if it is known. */
    public static OptionalLong predict(RunHistory history, Job job) {
        long predicted = history.predict(QueueOrder.AREA_LEARNED.prediction(), queued(0, job, Quantities.ZERO));
        return predicted < QueuedJob.UNLIMITED && !JobTypes.isService(job)
                ? OptionalLong.of(predicted)
                : OptionalLong.empty();
    }

    /** Returns the evictions of these allocations, for a plan. */
    public static List<Eviction> evictions(List<Allocation> allocations, String reason) {
        return allocations.stream()
                .map(allocation -> Eviction.newBuilder()
                        .setAllocation(AllocationRef.newBuilder()
                                .setNode(allocation.getNode())
                                .setId(allocation.getId())
                                .setEpoch(allocation.getEpoch()))
                        .setReason(reason)
                        .build())
                .toList();
    }

    /** Counts the tasks of a group among these allocations, without its spares. A broken slice counts whole. */
    public static int tasksOf(TaskGroup group, List<Allocation> held) {
        return inWholeSlices(
                group,
                held.stream()
                        .map(Allocation::getTask)
                        .filter(task -> task.getGroup().equals(group.getName()))
                        .mapToInt(task -> task.getIndex()));
    }

    /** Counts the tasks of the group's slices that have any of these indexes. Those of spares do not count. */
    public static int inWholeSlices(TaskGroup group, IntStream indexes) {
        int size = Math.max(1, group.getTopology().getSliceTasks());
        return size
                * (int) indexes.filter(index -> index < group.getCount())
                        .map(index -> index / size)
                        .distinct()
                        .count();
    }
}

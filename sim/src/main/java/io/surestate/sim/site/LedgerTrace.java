package io.surestate.sim.site;

import io.surestate.api.Dependency;
import io.surestate.api.DependencyKind;
import io.surestate.api.ElementName;
import io.surestate.api.JobClasses;
import io.surestate.api.JobTypes;
import io.surestate.api.Names;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.learning.JobKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Collects the jobs of Surestate's own history for a replay. Not thread-safe. */
public final class LedgerTrace {

    /** The queue learns run times and usage from the jobs of this time before the window. It is three default half-lives. */
    public static final long LEARNED_MILLIS = 3 * SchedulingLimits.HALF_LIFE_MILLIS_DEFAULT;

    private record Times(long start, long end) {}

    /** Holds when the last attempt of a preempted job began, and how much work it had kept from the earlier ones. */
    private record Restart(long start, long keptMillis) {}

    private final Map<String, RecordedJob> byUid = new TreeMap<>();
    private final Map<String, Times> times = new HashMap<>();
    private final Map<String, Dependencies> dependencies = new HashMap<>();

    private final Map<String, Restart> restarts = new HashMap<>();

    private final Map<RecordedJob.Owner, RecordedJob.Owner> owners = new HashMap<>();
    private final Map<RecordedJob.Request, RecordedJob.Request> requests = new HashMap<>();
    private final long earliestMillis;
    private long firstEndMillis = Long.MAX_VALUE;
    private long lastMillis;
    private long firstMillis = Long.MAX_VALUE;
    private boolean external;

    /** Creates a trace for a window that starts at this time or later. */
    public LedgerTrace(long fromMillis) {
        this.earliestMillis = fromMillis - LEARNED_MILLIS;
    }

    /** Takes a job, unless it ended long before the window, is an array, or never stopped waiting for something else than resources. */
    public void add(Job job) {
        JobStatus status = job.getStatus();
        boolean once = status.getAttempt() <= 1 || status.getStartedMillis() == 0;
        long start = once && status.getAllocatedMillis() != 0 ? status.getAllocatedMillis() : status.getStartedMillis();
        long end = status.getFinishedMillis();
        times.put(job.getUid(), new Times(start, end));
        if (job.hasElement()) {
            times.put(
                    new ElementName(
                                    job.getElement().getArrayUid(),
                                    job.getElement().getIndex())
                            .toString(),
                    new Times(start, end));
        }
        firstMillis = Math.min(firstMillis, job.getCreatedMillis());
        firstEndMillis = end == 0 ? firstEndMillis : Math.min(firstEndMillis, end);
        lastMillis = Math.max(
                lastMillis,
                Math.max(job.getCreatedMillis(), Math.max(status.getAllocatedMillis(), Math.max(start, end))));
        boolean gated =
                job.getSpec().getHeld() || status.getWaitingFor().getSerializedSize() > 0 || status.getDeferred();
        if ((end != 0 && end < earliestMillis)
                || status.hasArray()
                || job.getSpec().getGroupsCount() == 0
                || (start == 0 && gated)) {
            return;
        }
        String scheduler = job.getSpec().getScheduler();
        external |= !scheduler.isEmpty() && !scheduler.equals(Names.SCHEDULER_DEFAULT);
        long eligible = Math.max(job.getCreatedMillis(), job.getSpec().getNotBeforeMillis());
        // The replay repeats a preemption by itself, but not a failure. A service runs until it is stopped.
        long lastStart = status.getPreemptions() > 0 && !JobTypes.isService(job)
                ? Math.max(start, status.getAllocatedMillis())
                : start;
        if (lastStart != start) {
            // The productive time of a finished job includes its last attempt.
            long kept = status.getProductiveMillis() - (end == 0 ? 0 : end - lastStart);
            restarts.put(job.getUid(), new Restart(lastStart, keepsWork(job) ? Math.max(0, kept) : 0));
        }
        byUid.put(
                job.getUid(),
                new RecordedJob(
                        job.getTenant() + "/" + job.getName(),
                        owners.computeIfAbsent(owner(job), first -> first),
                        // A job that was changed may have been held, and its record does not tell until when.
                        start != 0 && wasChanged(job) ? start : eligible,
                        start,
                        end == 0 || start == 0 ? Recording.UNFINISHED : Math.max(0, end - lastStart),
                        start == 0 ? end : 0,
                        requests.computeIfAbsent(request(job), first -> first)));
        if (job.getSpec().hasDependencies()) {
            dependencies.put(job.getUid(), job.getSpec().getDependencies());
        }
    }

    /** Returns when the first of the jobs was submitted, or {@link Long#MAX_VALUE} if there is none. */
    public long firstMillis() {
        return firstMillis;
    }

    /** Returns whether some of the jobs were those of an external scheduler. */
    public boolean hasExternalJobs() {
        return external;
    }

    /** Returns when the first of the jobs ended, or {@link Long#MAX_VALUE} if none has. */
    public long firstEndMillis() {
        return firstEndMillis;
    }

    /**
     * Returns nothing if no job started within the window.
     *
     * @param nowMillis is when the jobs were read, or 0 if that is unknown
     */
    public Optional<Recording> recording(long fromMillis, long nowMillis) {
        long end = Math.max(fromMillis + 1, Math.max(lastMillis, nowMillis));
        List<RecordedJob> jobs = byUid.entrySet().stream()
                .map(entry -> inWindow(entry.getKey(), entry.getValue(), fromMillis, end))
                .filter(job -> job.withdrawn() == 0 || job.withdrawn() > Math.max(fromMillis, job.eligible()))
                .toList();
        return Optional.of(new Recording(Recording.completed(jobs, end), fromMillis, end))
                .filter(recording -> jobs.stream().anyMatch(recording::counts));
    }

    /** A job that first started before the window runs at its start if its last attempt had begun, and else only competes. */
    private RecordedJob inWindow(String uid, RecordedJob job, long fromMillis, long endMillis) {
        Restart restart = restarts.getOrDefault(uid, new Restart(job.start(), 0));
        long lastStart = restart.start();
        long run = job.started() && job.run() == Recording.UNFINISHED ? endMillis - lastStart : job.run();
        long start = job.start() >= fromMillis ? job.start() : lastStart < fromMillis ? lastStart : 0;
        long satisfied =
                Math.max(job.eligible(), satisfied(dependencies.getOrDefault(uid, Dependencies.getDefaultInstance())));
        long eligible = job.started() ? Math.min(job.start(), satisfied) : satisfied;
        return new RecordedJob(
                job.id(),
                job.owner(),
                eligible,
                start,
                run + (start >= fromMillis ? restart.keptMillis() : 0),
                job.withdrawn(),
                job.request());
    }

    /** Returns when the dependencies were met, as far as the trace has those jobs. */
    private long satisfied(Dependencies on) {
        LongStream met = Dependency.listOf(on).stream()
                .mapToLong(one -> {
                    Times other = times.getOrDefault(one.job(), new Times(0, 0));
                    return one.kind() == DependencyKind.AFTER && other.start() != 0
                            ? other.start() + one.delayMinutes() * 60_000L
                            : other.end();
                })
                .filter(time -> time != 0);
        return (on.getAny() ? met.min() : met.max()).orElse(0);
    }

    private static boolean keepsWork(Job job) {
        return JobTypes.isService(job)
                || job.getSpec().hasCheckpoint()
                || job.getSpec().hasSavesState();
    }

    /** A cancellation and a requeue count as a generation too. */
    private static boolean wasChanged(Job job) {
        JobStatus status = job.getStatus();
        return job.getGeneration()
                > 1 + status.getRequeues() + (status.getPhase() == JobPhase.JOB_PHASE_CANCELLED ? 1 : 0);
    }

    private static RecordedJob.Owner owner(Job job) {
        return new RecordedJob.Owner(
                JobClasses.user(job),
                job.getTenant(),
                JobClasses.named(job.getSpec()),
                job.getSpec().getQos());
    }

    /** Only what admission and placement read is kept. */
    private static RecordedJob.Request request(Job job) {
        JobSpec given = job.getSpec();
        JobSpec.Builder spec = JobSpec.newBuilder()
                .setType(given.getType())
                .setPriority(given.getPriority())
                .setMaxDomains(given.getMaxDomains())
                .setRetry(given.getRetry());
        if (given.hasDomainWaitMillis()) {
            spec.setDomainWaitMillis(given.getDomainWaitMillis());
        }
        if (given.hasTopology()) {
            spec.setTopology(given.getTopology());
        }
        long millicores = 0;
        long memory = 0;
        long devices = 0;
        for (TaskGroup group : given.getGroupsList()) {
            Resources share = group.getResources();
            millicores += group.getCount() * share.getCpuMillicores();
            memory += group.getCount() * share.getMemoryBytes();
            devices += group.getCount()
                    * share.getDevicesList().stream()
                            .mapToLong(DeviceRequest::getCount)
                            .sum();
            spec.addGroups(placed(JobClasses.asStated(group.toBuilder()).build()));
        }
        // The queue predicts run times by kind. A summary has no arguments, so they count for nothing in an export
        // either.
        JobSpec named = spec.clone()
                .addAllLabels(given.getLabelsList())
                .addAllAnnotations(given.getAnnotationsList())
                .build();
        long kind = JobKind.of(Job.newBuilder().setSpec(named).build()).fingerprint();
        spec.addLabelsBuilder().setKey(JobKind.LABEL).setValue(Long.toHexString(kind));
        return new RecordedJob.Request(
                given.getTimeLimitMillis(),
                given.getGroups(0).getCount(),
                (millicores + 999) / 1_000,
                memory,
                devices,
                keepsWork(job),
                Optional.of(spec.build()));
    }

    private static TaskGroup.Builder placed(TaskGroup group) {
        TaskGroup.Builder kept = TaskGroup.newBuilder()
                .setName(group.getName())
                .setCount(group.getCount())
                .setResources(group.getResources().toBuilder().clearAuto())
                .addAllCommand(group.getCommandList().stream().limit(1).toList())
                .addAllNodeSelector(group.getNodeSelectorList())
                .setExclusive(group.getExclusive())
                .setAllDevices(group.getAllDevices())
                .setDeviceSharing(group.getDeviceSharing());
        return group.hasTopology() ? kept.setTopology(group.getTopology()) : kept;
    }
}

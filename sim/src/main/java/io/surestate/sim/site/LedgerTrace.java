package io.surestate.sim.site;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Collects the jobs of Surestate's own history for a replay. Not thread-safe. */
public final class LedgerTrace {

    private record Times(long start, long end) {}

    private final Map<String, RecordedJob> byUid = new TreeMap<>();
    private final Map<String, Times> times = new HashMap<>();
    private final Map<String, Dependencies> dependencies = new HashMap<>();
    private final Map<RecordedJob.Owner, RecordedJob.Owner> owners = new HashMap<>();
    private final Map<RecordedJob.Request, RecordedJob.Request> requests = new HashMap<>();
    private final long fromMillis;
    private long lastMillis;

    public LedgerTrace(long fromMillis) {
        this.fromMillis = fromMillis;
    }

    /** Takes a job, unless it ended before the window, is an array, or never stopped waiting for something else than resources. */
    public void add(Job job) {
        JobStatus status = job.getStatus();
        boolean once = status.getAttempt() <= 1 || status.getStartedMillis() == 0;
        long start = once && status.getAllocatedMillis() != 0 ? status.getAllocatedMillis() : status.getStartedMillis();
        long end = status.getFinishedMillis();
        times.put(job.getUid(), new Times(start, end));
        lastMillis = Math.max(lastMillis, Math.max(job.getCreatedMillis(), Math.max(start, end)));
        boolean gated =
                job.getSpec().getHeld() || status.getWaitingFor().getSerializedSize() > 0 || status.getDeferred();
        if ((end != 0 && end < fromMillis)
                || status.hasArray()
                || job.getSpec().getGroupsCount() == 0
                || (start == 0 && gated)) {
            return;
        }
        long eligible = Math.max(job.getCreatedMillis(), job.getSpec().getNotBeforeMillis());
        // The replay repeats a preemption by itself, but not a failure.
        long run = end - (status.getPreemptions() > 0 ? status.getAllocatedMillis() : start);
        byUid.put(
                job.getUid(),
                new RecordedJob(
                        job.getTenant() + "/" + job.getName(),
                        owners.computeIfAbsent(owner(job), first -> first),
                        // A job that was changed may have been held, and its record does not tell until when.
                        start != 0 && wasChanged(job) ? start : eligible,
                        start,
                        end == 0 ? Recording.UNFINISHED : Math.max(0, run),
                        start == 0 ? end : 0,
                        requests.computeIfAbsent(request(job.getSpec()), first -> first)));
        if (job.getSpec().hasDependencies()) {
            dependencies.put(job.getUid(), job.getSpec().getDependencies());
        }
    }

    /** Returns nothing if no job started within the window. */
    public Optional<Recording> recording(long nowMillis) {
        List<RecordedJob> jobs = byUid.entrySet().stream()
                .map(entry -> afterDependencies(
                        entry.getValue(), dependencies.getOrDefault(entry.getKey(), Dependencies.getDefaultInstance())))
                .toList();
        long end = Math.max(fromMillis + 1, Math.max(lastMillis, nowMillis));
        return Optional.of(new Recording(Recording.completed(jobs, end), fromMillis, end))
                .filter(recording -> jobs.stream().anyMatch(recording::counts));
    }

    private RecordedJob afterDependencies(RecordedJob job, Dependencies on) {
        Times unknown = new Times(0, 0);
        long satisfied = LongStream.concat(
                        on.getAfterList().stream()
                                .mapToLong(
                                        uid -> times.getOrDefault(uid, unknown).start()),
                        Stream.of(
                                        on.getAfterOkList(),
                                        on.getAfterAnyList(),
                                        on.getAfterNotOkList(),
                                        on.getAfterCorrespondingList())
                                .flatMap(List::stream)
                                .mapToLong(
                                        uid -> times.getOrDefault(uid, unknown).end()))
                .reduce(job.eligible(), Math::max);
        long eligible = job.started() ? Math.min(job.start(), satisfied) : satisfied;
        return new RecordedJob(job.id(), job.owner(), eligible, job.start(), job.run(), job.withdrawn(), job.request());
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
    private static RecordedJob.Request request(JobSpec given) {
        JobSpec.Builder spec = JobSpec.newBuilder()
                .setType(given.getType())
                .setPriority(given.getPriority())
                .setRetry(given.getRetry());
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
        return new RecordedJob.Request(
                given.getTimeLimitMillis(),
                given.getGroups(0).getCount(),
                (millicores + 999) / 1_000,
                memory,
                devices,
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

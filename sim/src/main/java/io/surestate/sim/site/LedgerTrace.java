package io.surestate.sim.site;

import io.surestate.api.IndexSet;
import io.surestate.api.JobClasses;
import io.surestate.api.JobTypes;
import io.surestate.api.Names;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ArrayStatus;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Collects the jobs of Surestate's own history for a replay. Not thread-safe. */
public final class LedgerTrace {

    /** The queue learns run times and usage from the jobs of this time before the window. It is three default half-lives. */
    public static final long LEARNED_MILLIS = 3 * SchedulingLimits.HALF_LIFE_MILLIS_DEFAULT;

    /**
     * Describes the attempts of a job that had several.
     *
     * @param start is that of the last attempt after a preemption, and else the first start
     * @param keptMillis is the work from before that which it kept
     * @param queuedMillis is how long it waited between its attempts
     */
    private record Restart(long start, long keptMillis, long queuedMillis, boolean preempted) {}

    private final Map<String, RecordedJob> byUid = new TreeMap<>();
    private final RecordedConditions conditions = new RecordedConditions();
    /** Holds the arrays with elements that never became jobs. */
    private final List<Job> backlogs = new ArrayList<>();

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

    /** Takes a job, unless it ended long before the window or never stopped waiting for something else than resources. */
    public void add(Job job) {
        JobStatus status = job.getStatus();
        boolean once = status.getAttempt() <= 1 || status.getStartedMillis() == 0;
        long start = once && status.getAllocatedMillis() != 0 ? status.getAllocatedMillis() : status.getStartedMillis();
        long end = status.getFinishedMillis();
        conditions.add(job, start);
        firstMillis = Math.min(firstMillis, job.getCreatedMillis());
        firstEndMillis = end == 0 ? firstEndMillis : Math.min(firstEndMillis, end);
        lastMillis = Math.max(
                lastMillis,
                Math.max(job.getCreatedMillis(), Math.max(status.getAllocatedMillis(), Math.max(start, end))));
        boolean gated =
                job.getSpec().getHeld() || status.getWaitingFor().getSerializedSize() > 0 || status.getDeferred();
        if ((end != 0 && end < earliestMillis) || job.getSpec().getGroupsCount() == 0 || (start == 0 && gated)) {

            return;
        }
        if (status.hasArray()) {
            if (!job.getSpec().getHeld()
                    && (!status.getArray().getQueued().isEmpty()
                            || status.getArray().getCancellationsCount() > 0)) {
                backlogs.add(job);
            }
            return;
        }
        String scheduler = job.getSpec().getScheduler();
        external |= !scheduler.isEmpty() && !scheduler.equals(Names.SCHEDULER_DEFAULT);
        RecordedJob.Request request = requests.computeIfAbsent(RecordedRequests.of(job), first -> first);
        // The replay repeats a preemption by itself, but not a failure. A service runs until it is stopped.
        long lastStart = status.getPreemptions() > 0 && !JobTypes.isService(job)
                ? Math.max(start, status.getAllocatedMillis())
                : start;
        long queued = start == 0 || status.getEarlierAttemptsMillis() == 0
                ? 0
                : Math.max(0, status.getAllocatedMillis() - start - status.getEarlierAttemptsMillis());
        if (lastStart != start || queued > 0) {
            // The productive time of a finished job includes its last attempt.
            long kept = status.getProductiveMillis() - (end == 0 ? 0 : end - lastStart);
            restarts.put(
                    job.getUid(),
                    new Restart(
                            lastStart,
                            request.keepsWork() && lastStart != start ? Math.max(0, kept) : 0,
                            queued,
                            status.getPreemptions() > 0 && status.getRequeues() == 0));
        }
        byUid.put(
                job.getUid(),
                new RecordedJob(
                        job.getTenant() + "/" + job.getName(),
                        owners.computeIfAbsent(owner(job), first -> first),
                        job.getCreatedMillis(),
                        start,
                        end == 0 || start == 0 ? Recording.UNFINISHED : Math.max(0, end - lastStart),
                        start == 0 ? end : 0,
                        request));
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
        Set<String> replayed = new HashSet<>();
        byUid.forEach((uid, job) -> replayed.addAll(job.started() ? conditions.awaitedAs(uid) : List.of()));
        List<RecordedJob> jobs = Stream.concat(
                        byUid.entrySet().stream()
                                .map(entry -> inWindow(entry.getKey(), entry.getValue(), fromMillis, end, replayed)),
                        backlogs.stream().flatMap(array -> backlog(array, fromMillis, end, replayed)))
                .filter(job -> job.withdrawn() == 0 || job.withdrawn() > Math.max(fromMillis, job.eligible()))
                .toList();
        return Optional.of(new Recording(Recording.completed(RecordedConditions.throttled(jobs), end), fromMillis, end))
                .filter(recording -> jobs.stream().anyMatch(recording::counts));
    }

    /** A job that first started before the window runs at its start if its last attempt had begun, and else only competes. */
    private RecordedJob inWindow(String uid, RecordedJob job, long fromMillis, long endMillis, Set<String> replayed) {
        Restart restart = restarts.getOrDefault(uid, new Restart(job.start(), 0, 0, false));
        long lastStart = restart.start();
        long run = job.started() && job.run() == Recording.UNFINISHED ? endMillis - lastStart : job.run();
        long start = job.start() >= fromMillis ? job.start() : lastStart < fromMillis ? lastStart : 0;
        if (start >= fromMillis) {
            run += lastStart == start ? -restart.queuedMillis() : restart.keptMillis();
        }
        RecordedConditions.Resolved resolved =
                conditions.of(uid, fromMillis, job.started() ? job.start() : Long.MAX_VALUE, replayed);
        return new RecordedJob(
                job.id(),
                job.owner(),
                resolved.metMillis(),
                start,
                run,
                job.withdrawn(),
                job.request(),
                restart.preempted() ? restart.queuedMillis() : 0,
                resolved.conditions());
    }

    /** The elements that never became jobs compete until they were cancelled, or the window ends. */
    private Stream<RecordedJob> backlog(Job array, long fromMillis, long endMillis, Set<String> replayed) {
        ArrayStatus counts = array.getStatus().getArray();
        Map<Long, Integer> withdrawn = new TreeMap<>(
                Map.of(endMillis, IndexSet.parse(counts.getQueued()).size()));
        counts.getCancellationsList()
                .forEach(some -> withdrawn.merge(
                        some.getTimeMillis(), IndexSet.parse(some.getIndices()).size(), Integer::sum));
        RecordedConditions.Resolved resolved = conditions.of(array.getUid(), fromMillis, Long.MAX_VALUE, replayed);
        Conditions ofElement = resolved.conditions().inArray(array.getUid());
        RecordedJob.Request request = RecordedRequests.of(array);
        RecordedJob.Owner owner = owner(array);
        String id = array.getTenant() + "/" + array.getName();
        return withdrawn.entrySet().stream()
                .flatMap(some -> Stream.generate(() -> new RecordedJob(
                                id,
                                owner,
                                resolved.metMillis(),
                                0,
                                Recording.UNFINISHED,
                                some.getKey(),
                                request,
                                0,
                                ofElement))
                        .limit(some.getValue()));
    }

    private static RecordedJob.Owner owner(Job job) {
        return new RecordedJob.Owner(
                JobClasses.user(job),
                job.getTenant(),
                JobClasses.named(job.getSpec()),
                job.getSpec().getQos());
    }
}

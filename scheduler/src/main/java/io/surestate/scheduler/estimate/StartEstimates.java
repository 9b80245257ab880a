package io.surestate.scheduler.estimate;

import io.surestate.api.JobGates;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.StartBasis;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.scheduler.virtual.VirtualScheduler;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Estimates start times by running the queue forward with predicted run times. It assumes that no job arrives and no
 * node changes. Times are timestamps. Single use.
 */
public final class StartEstimates {
    /** A step costs time in proportion to the nodes. */
    private static final int NODE_STEPS_MAX = 100_000;

    private static final int STEPS_MIN = 20;
    private static final int STEPS_MAX = 1_000;
    private static final int ENDED_TASKS_MAX = 20_000;
    private static final int AWAITED_MAX = 10;
    /** This covers the starts and ends of a daily window for a week, with some to spare. */
    private static final int IDLE_TIMERS_MAX = 16;

    /**
     * An expected start.
     *
     * @param time its timestamp, or 0 if it is unknown
     * @param after the ends that it waits for, the last first
     */
    public record Start(long time, StartBasis basis, List<End> after) {
        static final Start UNKNOWN = new Start(0, StartBasis.START_BASIS_UNSPECIFIED, List.of());
    }

    /** The expected end or preemption of a job. */
    public record End(long time, Job job, boolean preempted) {}

    private final QueueSnapshot snapshot;
    private final VirtualCluster cluster;
    private final ClusterQueue queue;
    private final VirtualScheduler scheduler;
    private final long offset;
    private final PriorityQueue<End> ends = new PriorityQueue<>(
            Comparator.comparingLong(End::time).thenComparing(end -> end.job().getUid()));
    private final Map<String, Start> starts = new LinkedHashMap<>();
    private final Map<String, GangPlacement> placements = new LinkedHashMap<>();

    /** Maps each node to the last jobs that left it. */
    private final Map<String, List<End>> endedOn = new LinkedHashMap<>();

    private List<End> lastEnded = List.of();
    private double runningSize;
    private double runningWork;
    private int endedTasks;
    /** Counts the timers that have fired since a job last started or ended. */
    private int idleTimers;

    /** Tells whether nothing more would happen. */
    private boolean complete;

    public StartEstimates(QueueSnapshot snapshot) {
        this.snapshot = snapshot;
        this.offset = snapshot.state().meta().getWallOffsetMillis();
        this.cluster = VirtualCluster.of(snapshot.state());
        cluster.advance(snapshot.clusterMillis());
        this.queue = ClusterQueue.continuing(snapshot);
        this.scheduler = new VirtualScheduler(cluster, queue);
        snapshot.first().stream()
                .flatMap(position -> snapshot.state().job(position.job().getUid()).stream())
                .forEach(entry -> queue.update(entry.job()));
    }

    /** Simulates until these jobs have started, or up to a bounded number of steps. */
    public void run(Set<String> uids) {
        uids.forEach(uid -> snapshot.state().job(uid).ifPresent(entry -> queue.update(entry.job())));
        int steps = Math.max(
                STEPS_MIN,
                Math.min(
                        STEPS_MAX,
                        NODE_STEPS_MAX / Math.max(1, snapshot.state().nodes().size())));
        try {
            begin();
            int endsPerStep = 1 + ends.size() / steps;
            scheduler.settle(this::committing);
            for (int step = 0;
                    step < steps
                            && !complete
                            && endedTasks < ENDED_TASKS_MAX
                            && !starts.keySet().containsAll(uids);
                    step++) {
                advance(endsPerStep);
                scheduler.settle(this::committing);
            }
        } catch (ClusterRefusal limitReached) {
            // The simulation ends here; later starts are extrapolated.
        }
    }

    private void begin() {
        QuotaMeter meter = new QuotaMeter(List.of());
        for (JobEntry entry : snapshot.state().jobs()) {
            Job job = entry.job();
            JobPhase phase = job.getStatus().getPhase();
            if (entry.count(TaskState.TASK_STATE_STOPPING) > 0) {
                recordEnd(new End(now(), job, false), entry);
                cluster.stop(job.getUid());
            }
            if (phase == JobPhase.JOB_PHASE_RUNNING || phase == JobPhase.JOB_PHASE_NOMINATED) {
                expectedEnd(snapshot, job).ifPresent(end -> {
                    int size = QuotaMeter.size(JobFacts.request(snapshot.state(), meter, job.getSpec()));
                    runningSize += size;
                    runningWork += (double) size * (end - now());
                    ends.add(new End(end, job, false));
                });
            }
        }
    }

    /**
     * Returns when a running job is expected to end. One that has outlived its prediction runs to its time limit, or
     * for as long again if it has none.
     */
    static OptionalLong expectedEnd(QueueSnapshot snapshot, Job job) {
        JobStatus status = job.getStatus();
        long now = snapshot.now();
        long started = status.getPhase() == JobPhase.JOB_PHASE_RUNNING && JobFacts.startedAt(job) != 0
                ? JobFacts.startedAt(job)
                : now;
        OptionalLong predicted = snapshot.predict(job);
        if (status.hasArray() || (predicted.isEmpty() && status.getExpiresMillis() == 0)) {
            return OptionalLong.empty();
        }
        if (predicted.isPresent() && started + predicted.getAsLong() > now) {
            return OptionalLong.of(started + predicted.getAsLong());
        }
        long limit = status.getExpiresMillis() + snapshot.state().meta().getWallOffsetMillis();
        return OptionalLong.of(status.getExpiresMillis() != 0 ? Math.max(now, limit) : now + (now - started));
    }

    private void advance(int endsPerStep) {
        // Recurring reservations have timers for ever; those that change nothing are skipped.
        boolean repeating = idleTimers
                > IDLE_TIMERS_MAX
                        + 2
                                * (snapshot.state().policy().reservations().size()
                                        + snapshot.preallocated().size());
        long timer = repeating ? queue.nextDomainWaitEndMillis() : queue.nextPlanMillis();
        long nextEnd = ends.isEmpty() ? Long.MAX_VALUE : ends.element().time() - offset;
        complete = timer == Long.MAX_VALUE && nextEnd == Long.MAX_VALUE;
        if (complete) {
            return;
        }
        cluster.advance(Math.min(timer, nextEnd));
        if (timer < nextEnd) {
            idleTimers++;
            return;
        }
        idleTimers = 0;
        lastEnded = new ArrayList<>();
        for (int ended = 0;
                !ends.isEmpty() && (ended < endsPerStep || ends.element().time() <= now());
                ended++) {
            End end = ends.remove();
            cluster.advance(end.time() - offset);
            cluster.state()
                    .job(end.job().getUid())
                    .filter(entry -> entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING)
                    .ifPresent(entry -> {
                        recordEnd(end, entry);
                        lastEnded.add(end);
                        cluster.finish(entry.job().getUid());
                    });
        }
    }

    private void recordEnd(End end, JobEntry entry) {
        endedTasks += entry.tasks().size();
        for (String node : entry.tasks().stream().map(Task::getNode).distinct().toList()) {
            List<End> ended = endedOn.computeIfAbsent(node, absent -> new ArrayList<>());
            ended.add(0, end);
            ended.subList(Math.min(AWAITED_MAX, ended.size()), ended.size()).clear();
        }
    }

    private void committing(Plan plan) {
        idleTimers = 0;
        for (Job victim : scheduler.victims(plan)) {
            if (scheduler.stops(plan, victim)) {
                ends.removeIf(end -> end.job().getUid().equals(victim.getUid()));
            }
            recordEnd(
                    new End(now(), victim, true),
                    cluster.state().job(victim.getUid()).orElseThrow());
        }
        for (GangPlacement gang : plan.getGangsList()) {
            cluster.state()
                    .job(gang.getJobUid())
                    .map(JobEntry::job)
                    .filter(JobGates::isSchedulable)
                    .ifPresent(job -> started(job, gang));
        }
    }

    private void started(Job job, GangPlacement gang) {
        List<End> after = gang.getPlacementsList().stream()
                .flatMap(placement -> endedOn.getOrDefault(placement.getNode(), List.of()).stream())
                .distinct()
                .sorted(Comparator.comparingLong(End::time).reversed())
                .limit(AWAITED_MAX)
                .toList();
        boolean atOnce = now() == snapshot.now() && after.isEmpty();
        starts.putIfAbsent(
                job.getUid(),
                new Start(
                        now(),
                        atOnce ? StartBasis.START_BASIS_NOW : StartBasis.START_BASIS_SIMULATED,
                        after.isEmpty() ? lastEnded.stream().limit(AWAITED_MAX).toList() : after));
        placements.putIfAbsent(job.getUid(), gang);
        OptionalLong run = snapshot.predict(job);
        if (run.isPresent() || job.getSpec().getTimeLimitMillis() != 0) {
            ends.add(new End(now() + run.orElse(job.getSpec().getTimeLimitMillis()), job, false));
        }
    }

    /** Returns the nodes on which the simulation has started a job at this time, or none. */
    List<String> nodesAt(String uid, long time) {
        return simulated(uid).time() != time
                ? List.of()
                : placements.getOrDefault(uid, GangPlacement.getDefaultInstance()).getPlacementsList().stream()
                        .map(placement -> placement.getNode())
                        .distinct()
                        .sorted()
                        .toList();
    }

    /** Returns the simulated start of a job, if it had one. */
    Start simulated(String uid) {
        return starts.getOrDefault(uid, Start.UNKNOWN);
    }

    /**
     * Returns the expected start of a queued job. Beyond the simulated period, it extrapolates from the work ahead of
     * the job and the present throughput.
     */
    public Start startOf(String uid, QueueSnapshot.Position position) {
        Start simulated = simulated(uid);
        boolean inSample = position.position() <= SchedulingLimits.ESTIMATED_JOBS_MAX
                || snapshot.first().size() < SchedulingLimits.ESTIMATED_JOBS_MAX;
        if (simulated.basis() == StartBasis.START_BASIS_NOW
                || (inSample && (simulated.time() != 0 || ends.isEmpty()))) {
            return simulated;
        }
        double wait = (runningWork + position.workAhead()) / runningSize;
        return wait < JobLimits.TIME_LIMIT_MILLIS_MAX
                ? new Start(
                        Math.max(inSample ? now() : simulated.time(), snapshot.now() + (long) wait),
                        StartBasis.START_BASIS_EXTRAPOLATED,
                        List.of())
                : Start.UNKNOWN;
    }

    private long now() {
        return cluster.timeMillis() + offset;
    }
}

package io.surestate.scheduler.estimate;

import io.surestate.api.JobGates;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.StartBasis;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.StoppingTask;
import io.surestate.scheduler.estimate.ExpectedStarts.End;
import io.surestate.scheduler.estimate.ExpectedStarts.Start;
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
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Estimates start times by running the queue forward with predicted run times. It assumes that no job arrives and no
 * node changes. Times are timestamps. Single use.
 */
final class StartEstimates {
    /** A step costs time in proportion to the nodes. */
    private static final int NODE_STEPS_MAX = 100_000;

    private static final int STEPS_MIN = 20;
    private static final int STEPS_MAX = 1_000;
    private static final int ENDED_TASKS_MAX = 20_000;
    private static final int AWAITED_MAX = 10;
    /** This covers the starts and ends of a daily window for a week, with some to spare. */
    private static final int IDLE_TIMERS_MAX = 16;

    private final QueueSnapshot snapshot;
    private final ExpectedStarts extrapolated;
    private final VirtualCluster cluster;
    private final ClusterQueue queue;
    private final VirtualScheduler scheduler;
    private final long offset;
    private final PriorityQueue<End> ends = new PriorityQueue<>(
            Comparator.comparingLong(End::time).thenComparing(end -> end.job().getUid()));
    private final Map<String, Start> starts = new LinkedHashMap<>();

    /** Maps each node to the last jobs that have left it in the present step. Earlier ends did not suffice for any start. */
    private final Map<String, List<End>> endedOn = new LinkedHashMap<>();

    private final List<End> lastEnded = new ArrayList<>();
    private int endedTasks;
    /** Counts the timers that have fired since a job last started or ended. */
    private int idleTimers;

    /** Tells whether nothing more would happen. */
    private boolean complete;

    StartEstimates(QueueSnapshot snapshot, ExpectedStarts extrapolated) {
        this.extrapolated = extrapolated;
        this.snapshot = snapshot;
        this.offset = ClusterTime.ZERO.timestamp(snapshot.state());
        this.cluster = VirtualCluster.of(snapshot.state());
        cluster.advance(snapshot.clusterMillis());
        this.queue = withFirstJobs(snapshot);
        this.scheduler = new VirtualScheduler(cluster, queue);
    }

    /** Returns a queue that has the snapshot's running jobs and its first queued ones. */
    static ClusterQueue withFirstJobs(QueueSnapshot snapshot) {
        ClusterQueue queue = ClusterQueue.continuing(snapshot);
        snapshot.first().stream()
                .flatMap(position -> snapshot.state().job(position.job().getUid()).stream())
                .forEach(entry -> queue.update(entry.job()));
        return queue;
    }

    /** Simulates until these jobs have started, or up to a bounded number of steps. */
    static ExpectedStarts until(QueueSnapshot snapshot, Set<String> uids) {
        StartEstimates estimates = new StartEstimates(snapshot, ExpectedStarts.extrapolated(snapshot));
        estimates.run(uids, () -> true, found -> {});
        return estimates.found();
    }

    /**
     * Simulates until these jobs have started, up to a bounded number of steps, while {@code goOn} holds.
     *
     * @param progress gets the starts after each step
     */
    void run(Set<String> uids, BooleanSupplier goOn, Consumer<ExpectedStarts> progress) {
        uids.forEach(uid -> snapshot.state().job(uid).ifPresent(entry -> queue.update(entry.job())));
        int steps = Math.max(
                STEPS_MIN,
                Math.min(
                        STEPS_MAX,
                        NODE_STEPS_MAX / Math.max(1, snapshot.state().nodes().size())));
        try {
            begin();
            int endsPerStep = 1 + ends.size() / steps;
            scheduler.settle(this::committing, goOn);
            for (int step = 0;
                    step < steps
                            && !complete
                            && goOn.getAsBoolean()
                            && endedTasks < ENDED_TASKS_MAX
                            && !starts.keySet().containsAll(uids);
                    step++) {
                progress.accept(found());
                advance(endsPerStep);
                scheduler.settle(this::committing, goOn);
            }
        } catch (ClusterRefusal limitReached) {
            // The simulation ends here; later starts are extrapolated.
        }
        progress.accept(found());
    }

    private ExpectedStarts found() {
        return extrapolated.simulatedUntil(now(), starts, !ends.isEmpty());
    }

    /** Tasks that are being stopped end at once. The end of one that is overdue cannot be predicted. */
    private void begin() {
        List<Job> overdue = StoppingTask.overdue(snapshot.state(), new ClusterTime(snapshot.clusterMillis())).stream()
                .flatMap(task -> task.job().stream())
                .distinct()
                .toList();
        for (JobEntry entry : snapshot.state().jobs()) {
            Job job = entry.job();
            if (entry.count(TaskState.TASK_STATE_STOPPING) > 0 && !overdue.contains(job)) {
                recordEnd(
                        new End(now(), job, End.Cause.FINISHED),
                        entry.tasks().stream()
                                .filter(task -> task.getState() == TaskState.TASK_STATE_STOPPING)
                                .map(Task::getNode)
                                .toList());
                cluster.stop(job.getUid());
            }
            if (ExpectedStarts.isPlaced(job)) {
                expectedEnd(snapshot, job).ifPresent(end -> ends.add(new End(end, job, End.Cause.FINISHED)));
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
        long limit = new ClusterTime(status.getExpiresMillis()).timestamp(snapshot.state());
        return OptionalLong.of(status.getExpiresMillis() != 0 ? Math.max(now, limit) : now + (now - started));
    }

    private void advance(int endsPerStep) {
        // Recurring reservations have timers for ever; those that change nothing are skipped.
        boolean repeating = idleTimers
                > IDLE_TIMERS_MAX
                        + 2
                                * (snapshot.state().policy().reservations().size()
                                        + snapshot.preallocated().size());
        long timer = repeating
                ? Math.min(queue.nextDomainWaitEndMillis(), queue.nextPreemptionMillis())
                : queue.nextPlanMillis();
        long nextEnd = ends.isEmpty() ? Long.MAX_VALUE : ends.element().time() - offset;
        complete = timer == Long.MAX_VALUE && nextEnd == Long.MAX_VALUE;
        if (complete) {
            return;
        }
        endedOn.clear();
        lastEnded.clear();
        cluster.advance(Math.min(timer, nextEnd));
        if (timer < nextEnd) {
            idleTimers++;
            return;
        }
        idleTimers = 0;
        for (int ended = 0;
                !ends.isEmpty() && (ended < endsPerStep || ends.element().time() <= now());
                ended++) {
            End end = ends.remove();
            cluster.advance(end.time() - offset);
            cluster.state()
                    .job(end.job().getUid())
                    .filter(entry -> entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING)
                    .ifPresent(entry -> {
                        recordEnd(end, entry.tasks().stream().map(Task::getNode).toList());
                        lastEnded.add(0, end);
                        cluster.finish(entry.job().getUid());
                    });
        }
    }

    /** @param nodes has the node of each task that ends */
    private void recordEnd(End end, List<String> nodes) {
        endedTasks += nodes.size();
        for (String node : new TreeSet<>(nodes)) {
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
        }
        for (GangPlacement gang : plan.getGangsList()) {
            Map<String, List<String>> victims = victimsOf(gang);
            cluster.state()
                    .job(gang.getJobUid())
                    .map(JobEntry::job)
                    .filter(JobGates::isSchedulable)
                    .ifPresent(job -> started(job, gang, victims.keySet()));
            victims.forEach((uid, nodes) -> recordEnd(preemption(uid, End.Cause.PREEMPTED_FOR_ANOTHER), nodes));
        }
    }

    /** Maps the uid of each job that this gang evicts to the nodes of the evicted tasks. */
    private Map<String, List<String>> victimsOf(GangPlacement gang) {
        Map<String, List<String>> victims = new TreeMap<>();
        gang.getEvictionsList().stream()
                .map(Eviction::getAllocation)
                .flatMap(evicted -> cluster.state().allocation(evicted.getNode(), evicted.getId()).stream())
                .filter(Allocation::hasTask)
                .forEach(held -> victims.computeIfAbsent(held.getTask().getJobUid(), first -> new ArrayList<>())
                        .add(held.getNode()));
        return victims;
    }

    private End preemption(String uid, End.Cause cause) {
        return new End(now(), cluster.state().job(uid).orElseThrow().job(), cause);
    }

    private void started(Job job, GangPlacement gang, Set<String> victims) {
        Stream<End> left = gang.getPlacementsList().stream()
                .flatMap(placement -> endedOn.getOrDefault(placement.getNode(), List.of()).stream())
                .filter(end -> !victims.contains(end.job().getUid()))
                .distinct()
                .sorted(Comparator.comparingLong(End::time).reversed());
        List<End> after = Stream.concat(victims.stream().map(uid -> preemption(uid, End.Cause.PREEMPTED)), left)
                .limit(AWAITED_MAX)
                .toList();
        boolean atOnce = now() == snapshot.now() && after.isEmpty();
        starts.putIfAbsent(
                job.getUid(),
                new Start(
                        now(),
                        atOnce ? StartBasis.START_BASIS_NOW : StartBasis.START_BASIS_SIMULATED,
                        after.isEmpty() ? lastEnded.stream().limit(AWAITED_MAX).toList() : after,
                        gang.getPlacementsList().stream()
                                .map(Placement::getNode)
                                .distinct()
                                .sorted()
                                .toList()));
        OptionalLong run = snapshot.predict(job);
        if (run.isPresent() || job.getSpec().getTimeLimitMillis() != 0) {
            ends.add(new End(now() + run.orElse(job.getSpec().getTimeLimitMillis()), job, End.Cause.FINISHED));
        }
    }

    private long now() {
        return cluster.timeMillis() + offset;
    }
}

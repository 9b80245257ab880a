package io.surestate.sim.site;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Plan;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.job.PastJobs;
import io.surestate.scheduler.jobclass.ClassAdmission;
import io.surestate.scheduler.jobclass.ClassRefusal;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.scheduler.virtual.VirtualScheduler;
import io.surestate.sim.Progress;
import io.surestate.statemachine.job.limits.SubmissionLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/**
 * Replays recorded jobs on the servers' admission, scheduler and state machine. It starts with the jobs that ran and waited at the
 * start of the window. A job arrives when it became eligible, and runs as long as it did; if it is preempted, it starts from the
 * beginning, unless it keeps its work. Single use.
 */
public final class SiteReplay {

    private static final long HOUR = 3_600_000;

    /** After the last recorded job, the others wait so long for reservations to end. */
    private static final long RESERVED_MILLIS_MAX = 31 * 24 * HOUR;

    /** Marks the end of a job's run that began at {@code start}, or with a start of 0 its withdrawal. */
    private record End(long time, long start, String uid) {}

    private final Site site;
    private final VirtualCluster cluster;
    private final ClusterQueue queue;
    private final VirtualScheduler scheduler;
    private final Submissions submissions;
    private final Deque<SiteChange> changes;
    private final PriorityQueue<End> ends =
            new PriorityQueue<>(Comparator.comparingLong(End::time).thenComparing(End::uid));
    private final Map<String, ReplayedJob> live = new LinkedHashMap<>();
    private final Map<String, End> running = new HashMap<>();

    /** Holds for how long each preempted job that keeps its work has run. */
    private final Map<String, Long> keptMillis = new HashMap<>();

    private final List<ReplayedJob> done = new ArrayList<>();
    private final Progress progress;
    private long fromMillis;

    public SiteReplay(Site site, QueueOrder order, Backfill backfill, Progress progress) {
        this.progress = progress;
        this.site = site;
        cluster = site.build();
        queue = ClusterQueue.replaying(new SplittableRandom(1), order, backfill);
        scheduler = new VirtualScheduler(cluster, queue);
        submissions = new Submissions(cluster.state(), site.hasMemory());
        changes = new ArrayDeque<>(site.changes());
    }

    /** Returns the nodes, each with the partitions that it is in. */
    public List<NodeSpec> nodes() {
        return cluster.state().nodes().stream()
                .map(entry -> entry.node().getSpec())
                .toList();
    }

    public List<ReplayedJob> play(Recording recording) {
        List<RecordedJob> jobs = recording.jobs();
        fromMillis = recording.fromMillis();
        int next = begin(recording);
        while (next < jobs.size() || !ends.isEmpty() || (!live.isEmpty() && !changes.isEmpty())) {
            advance(next < jobs.size() ? jobs.get(next).eligible() : Long.MAX_VALUE);
            for (; next < jobs.size() && jobs.get(next).eligible() <= cluster.timeMillis(); next++) {
                submit(jobs.get(next), next);
            }
            scheduler.settle(this::committing);
        }
        awaitReservations();
        live.values()
                .forEach(job -> done.add(
                        job.ran()
                                ? job
                                : ReplayedJob.notRun(
                                        job.recorded(),
                                        "it fits on no nodes of its partition, or not within its tenant's maximum")));
        return List.copyOf(done);
    }

    /** Sets up the state at the start of the window, and returns the index of the first job that arrives within it. */
    private int begin(Recording recording) {
        List<RecordedJob> jobs = recording.jobs();
        List<Integer> started = new ArrayList<>();
        int next = 0;
        for (; next < jobs.size() && jobs.get(next).eligible() < fromMillis; next++) {
            if (recording.ranBefore(jobs.get(next))) {
                started.add(next);
            } else {
                // The job keeps its age, which decides when it is overdue.
                cluster.advance(jobs.get(next).eligible());
                submit(jobs.get(next), next);
            }
        }
        cluster.advance(fromMillis);
        changeNodes();
        scheduler.sync();
        List<String> waiting = List.copyOf(live.keySet());
        waiting.forEach(queue::withdraw);
        PastJobs past = new PastJobs(cluster.state(), fromMillis);
        started.forEach(index -> past.add(submissions.until(fromMillis, jobs.get(index), index)));
        queue.learn(past);
        started.sort(Comparator.comparing(index -> jobs.get(index).request(), RecordedJob.Request.HARDEST_FIRST));
        site.withoutLimits(cluster, () -> started.forEach(index -> resume(jobs.get(index), index)));
        scheduler.sync();
        waiting.forEach(
                uid -> queue.update(cluster.state().job(uid).orElseThrow().job()));
        // A job may be withdrawn at this very time, so the first pass comes after the ends.
        advance(fromMillis);
        if (next == jobs.size() || jobs.get(next).eligible() > fromMillis) {
            scheduler.settle(this::committing);
        }
        return next;
    }

    /** Goes to the next arrival, or to what happens before it. The order of the queue also changes with time alone. */
    private void advance(long arrival) {
        long time = Math.min(
                Math.min(
                        arrival,
                        changes.isEmpty() ? Long.MAX_VALUE : changes.element().timeMillis()),
                ends.isEmpty() ? Long.MAX_VALUE : ends.element().time());
        if (live.size() > running.size()) {
            time = Math.min(time, Math.min(scheduler.nextCalendarChangeMillis(), queue.nextPreemptionMillis()));
            time = ends.isEmpty() ? time : Math.min(time, cluster.timeMillis() + HOUR);
        }
        cluster.advance(time);
        while (!ends.isEmpty() && ends.element().time() <= cluster.timeMillis()) {
            end(ends.remove());
        }
        changeNodes();
    }

    private void changeNodes() {
        while (!changes.isEmpty() && changes.element().timeMillis() <= cluster.timeMillis()) {
            site.apply(changes.remove(), cluster);
        }
    }

    /** Jobs that wait for a reservation to end start then. */
    private void awaitReservations() {
        long idleUntil = cluster.timeMillis() + RESERVED_MILLIS_MAX;
        while (!ends.isEmpty() || (!live.isEmpty() && scheduler.nextCalendarChangeMillis() < idleUntil)) {
            advance(Long.MAX_VALUE);
            scheduler.settle(this::committing);
        }
    }

    private void end(End end) {
        if (end.start() == 0 && live.containsKey(end.uid())) {
            running.remove(end.uid());
        } else if (running.remove(end.uid(), end)) {
            cluster.finish(end.uid());
        } else {
            return;
        }
        // The tasks of a service would start again.
        cluster.state().job(end.uid()).ifPresent(entry -> {
            cluster.apply(Envelope.newBuilder()
                    .setCancelJob(CancelJob.newBuilder()
                            .setTenant(entry.job().getTenant())
                            .setJob(end.uid())));
            cluster.stop(end.uid());
        });
        finished(Objects.requireNonNull(live.remove(end.uid())));
    }

    private void finished(ReplayedJob job) {
        done.add(job);
        progress.done(1);
    }

    /** A job that already runs goes on under any rules, for the rest of its time. */
    private void resume(RecordedJob recorded, int index) {
        long elapsed = fromMillis - recorded.start();
        if (elapsed >= recorded.run()) {
            progress.done(1);
            return;
        }
        Job.Builder job = submissions.of(recorded, index).toBuilder();
        long limit = recorded.request().timeLimit();
        job.getSpecBuilder().setTimeLimitMillis(limit == 0 ? 0 : Math.max(1_000, limit - elapsed));
        Optional<String> problem = admit(job.build(), recorded);
        if (problem.isPresent()) {
            job.getSpecBuilder().setJobClass(JobClasses.NONE).clearQos();
            admit(job.build(), recorded).ifPresent(again -> finished(ReplayedJob.notRun(recorded, again)));
        }
        scheduler.settle(this::committing);
    }

    private void submit(RecordedJob recorded, int index) {
        admit(submissions.of(recorded, index), recorded)
                .ifPresent(problem -> finished(ReplayedJob.notRun(recorded, problem)));
    }

    /** Returns why the job was refused. */
    private Optional<String> admit(Job job, RecordedJob recorded) {
        try {
            String uid = cluster.submit(
                            SubmissionLimits.withDefaults(cluster.state(), ClassAdmission.admit(cluster.state(), job)))
                    .getUid();
            live.put(uid, ReplayedJob.notRun(recorded, ""));
            if (recorded.withdrawn() != 0) {
                ends.add(new End(recorded.withdrawn(), 0, uid));
            }
            return Optional.empty();
        } catch (ClassRefusal | ClusterRefusal refused) {
            return Optional.of(String.valueOf(refused.getMessage()));
        }
    }

    private void committing(Plan plan) {
        long now = cluster.timeMillis();
        for (Job victim : scheduler.victims(plan)) {
            ReplayedJob job = Objects.requireNonNull(live.get(victim.getUid()));
            if (running.remove(victim.getUid()) != null
                    && job.recorded().request().keepsWork()) {
                keptMillis.put(victim.getUid(), now - job.lastStart());
            }
        }
        for (GangPlacement gang : plan.getGangsList()) {
            if (gang.getPlacementsCount() > 0 && !running.containsKey(gang.getJobUid())) {
                ReplayedJob job = Objects.requireNonNull(live.get(gang.getJobUid()));
                boolean resumes =
                        !job.ran() && job.recorded().started() && job.recorded().start() < fromMillis;
                long start = now
                        - (resumes
                                ? fromMillis - job.recorded().start()
                                : keptMillis.getOrDefault(gang.getJobUid(), 0L));
                keptMillis.remove(gang.getJobUid());
                live.put(gang.getJobUid(), job.startedAt(start));
                End end = new End(start + job.recorded().run(), now, gang.getJobUid());
                running.put(end.uid(), end);
                ends.add(end);
            }
        }
    }
}

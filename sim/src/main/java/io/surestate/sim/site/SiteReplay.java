package io.surestate.sim.site;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.job.PastJobs;
import io.surestate.scheduler.jobclass.ClassAdmission;
import io.surestate.scheduler.jobclass.ClassRefusal;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.Progress;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.sim.driver.ReplayHooks;
import io.surestate.sim.driver.SimulatedJob;
import io.surestate.statemachine.job.limits.SubmissionLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Replays recorded jobs on the servers' admission, scheduler and state machine. It starts with the jobs that ran and waited at the
 * start of the window. A job arrives when it became eligible, and runs as long as it did; if it is preempted, it starts from the
 * beginning, unless it keeps its work. Single use.
 */
public final class SiteReplay implements ReplayHooks {

    private static final long HOUR = 3_600_000;

    /** After the last recorded job, the others wait so long for reservations to end. */
    private static final long RESERVED_MILLIS_MAX = 31 * 24 * HOUR;

    private final Site site;
    private final VirtualCluster cluster;
    private final ClusterQueue queue;
    private final ReplayDriver driver;
    private final Submissions submissions;
    private final Deque<SiteChange> changes;
    private final Set<LiveJob> live = new LinkedHashSet<>();
    private final List<ReplayedJob> done = new ArrayList<>();
    private final Progress progress;
    private long fromMillis;

    public SiteReplay(Site site, QueueOrder order, Backfill backfill, Progress progress) {
        this.progress = progress;
        this.site = site;
        cluster = site.build();
        queue = ClusterQueue.replaying(new SplittableRandom(1), order, backfill);
        driver = new ReplayDriver(cluster, queue, this);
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
        for (int next = begin(recording); next < jobs.size(); next++) {
            if (jobs.get(next).eligible() > cluster.timeMillis()) {
                driver.advanceTo(jobs.get(next).eligible());
            }
            submit(jobs.get(next), next);
        }
        driver.runWhile(() -> hasJobEvents() || (!live.isEmpty() && !changes.isEmpty()));
        // Jobs that wait for a reservation to end start then.
        long idleUntil = cluster.timeMillis() + RESERVED_MILLIS_MAX;
        driver.runWhile(() -> hasJobEvents() || (!live.isEmpty() && queue.nextCalendarChangeMillis() < idleUntil));
        live.stream()
                .map(job -> job.replayed)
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
        changes.forEach(change -> driver.at(change.timeMillis(), this::changeNodes));
        driver.sync();
        List<String> waiting = live.stream().map(job -> job.uid).toList();
        waiting.forEach(queue::withdraw);
        PastJobs past = new PastJobs(cluster.state(), fromMillis);
        started.forEach(index -> past.add(submissions.until(fromMillis, jobs.get(index), index)));
        queue.learn(past);
        started.sort(Comparator.comparing(index -> jobs.get(index).request(), RecordedJob.Request.HARDEST_FIRST));
        site.withoutLimits(cluster, () -> started.forEach(index -> resume(jobs.get(index), index)));
        driver.sync();
        waiting.forEach(
                uid -> queue.update(cluster.state().job(uid).orElseThrow().job()));
        // A job may be withdrawn at this very time, so the first pass comes after the ends.
        driver.advanceTo(fromMillis);
        return next;
    }

    /** Returns whether anything other than changes of the site is scheduled. */
    private boolean hasJobEvents() {
        return driver.scheduled() > changes.size();
    }

    /** Jobs that wait on an idle cluster need no hourly pass. */
    @Override
    public long wakeMillis(long proposed) {
        return live.isEmpty() || hasJobEvents()
                ? proposed
                : Math.min(queue.nextCalendarChangeMillis(), queue.nextPreemptionMillis());
    }

    private void changeNodes() {
        while (!changes.isEmpty() && changes.element().timeMillis() <= cluster.timeMillis()) {
            site.apply(changes.remove(), cluster);
        }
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
        driver.pass();
    }

    private void submit(RecordedJob recorded, int index) {
        admit(submissions.of(recorded, index), recorded)
                .ifPresent(problem -> finished(ReplayedJob.notRun(recorded, problem)));
    }

    /** Returns why the job was refused. */
    private Optional<String> admit(Job job, RecordedJob recorded) {
        try {
            LiveJob admitted = new LiveJob(recorded);
            admitted.uid = driver.submit(
                    SubmissionLimits.withDefaults(cluster.state(), ClassAdmission.admit(cluster.state(), job)),
                    admitted);
            live.add(admitted);
            if (recorded.withdrawn() != 0) {
                driver.at(recorded.withdrawn(), () -> driver.cancel(admitted.uid));
            }
            return Optional.empty();
        } catch (ClassRefusal | ClusterRefusal refused) {
            return Optional.of(String.valueOf(refused.getMessage()));
        }
    }

    private final class LiveJob implements SimulatedJob {
        private final RecordedJob recorded;
        private ReplayedJob replayed;
        private String uid = "";

        /** Holds the work that the next run does not have to repeat. */
        private long keptMillis;

        LiveJob(RecordedJob recorded) {
            this.recorded = recorded;
            this.replayed = ReplayedJob.notRun(recorded, "");
            this.keptMillis = recorded.started() ? Math.max(0, fromMillis - recorded.start()) : 0;
        }

        @Override
        public long start(GangPlacement gang) {
            replayed = replayed.startedAt(cluster.timeMillis() - keptMillis);
            return recorded.run() - keptMillis;
        }

        @Override
        public void preempted() {
            keptMillis = recorded.request().keepsWork() ? cluster.timeMillis() - replayed.lastStart() : 0;
            passAtPlannedEnd();
        }

        @Override
        public void ended() {
            passAtPlannedEnd();
            live.remove(this);
            finished(replayed);
        }

        /** A run that is cut short still causes a pass when it would have ended, and the replay lasts until then. */
        private void passAtPlannedEnd() {
            long end = replayed.lastStart() + recorded.run();
            if (replayed.ran() && end > cluster.timeMillis()) {
                driver.at(end, () -> {});
            }
        }
    }
}

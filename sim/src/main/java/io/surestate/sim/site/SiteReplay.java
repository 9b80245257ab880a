package io.surestate.sim.site;

import io.surestate.api.JobClasses;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.QueueSettings;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.PastJobs;
import io.surestate.scheduler.jobclass.ClassAdmission;
import io.surestate.scheduler.jobclass.ClassRefusal;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.Progress;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.sim.driver.ReplayHooks;
import io.surestate.sim.driver.SimulatedJob;
import io.surestate.statemachine.job.limits.SubmissionLimits;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.value.Counts;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Replays recorded jobs on the servers' admission, scheduler and state machine. It starts with the jobs that ran and waited at the
 * start of the window. A job arrives when its {@link Conditions} are met, and runs as long as it did; if it is preempted, it starts from the
 * beginning, unless it keeps its work. Single use.
 */
public final class SiteReplay implements ReplayHooks {

    private static final long HOUR = 3_600_000;

    /** After the last recorded job, the others wait so long for reservations to end. */
    private static final long RESERVED_MILLIS_MAX = 31 * 24 * HOUR;

    private static final String NEVER_FITS = "it fits on no nodes of its partition, or not within its tenant's maximum";

    private final Site site;
    private final VirtualCluster cluster;
    private final ClusterQueue queue;
    private final ReplayDriver driver;
    private final Submissions submissions;
    private final Deque<SiteChange> changes;
    private final Set<LiveJob> live = new LinkedHashSet<>();
    private final List<ReplayedJob> done = new ArrayList<>();
    private final DependentJobs dependents;
    private final Map<String, ArrayBacklog> arrays = new HashMap<>();
    /** Holds, by their indexes, the jobs that wait for other jobs or in an array. */
    private final Map<Integer, RecordedJob> unsubmitted = new TreeMap<>();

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
        dependents = new DependentJobs(driver);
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
        jobs.forEach(dependents::expect);
        for (int next = begin(recording); next < jobs.size(); next++) {
            if (jobs.get(next).arrival() > cluster.timeMillis()) {
                driver.advanceTo(jobs.get(next).arrival());
            }
            arrive(jobs.get(next), next);
        }
        driver.runWhile(() -> hasJobEvents() || (!live.isEmpty() && !changes.isEmpty()));
        // Jobs that wait for a reservation to end start then.
        long idleUntil = cluster.timeMillis() + RESERVED_MILLIS_MAX;
        driver.runWhile(() -> hasJobEvents() || (!live.isEmpty() && queue.nextCalendarChangeMillis() < idleUntil));
        live.stream()
                .map(job -> job.replayed)
                .forEach(job -> done.add(job.ran() ? job : ReplayedJob.notRun(job.recorded(), NEVER_FITS)));
        unsubmitted
                .values()
                .forEach(job -> done.add(ReplayedJob.notRun(
                        job,
                        job.conditions().awaited().isEmpty()
                                ? NEVER_FITS
                                : "it or a job that it depends on never starts")));
        return List.copyOf(done);
    }

    /** Sets up the state at the start of the window, and returns the index of the first job that arrives within it. */
    private int begin(Recording recording) {
        List<RecordedJob> jobs = recording.jobs();
        List<Integer> started = new ArrayList<>();
        int next = 0;
        for (; next < jobs.size() && jobs.get(next).arrival() < fromMillis; next++) {
            if (recording.ranBefore(jobs.get(next))) {
                started.add(next);
            } else {
                // The job keeps its age, which decides when it is overdue.
                cluster.advance(jobs.get(next).arrival());
                arrive(jobs.get(next), next);
            }
        }
        cluster.advance(fromMillis);
        changeNodes();
        changes.forEach(change -> driver.at(change.timeMillis(), this::changeNodes));
        driver.sync();
        List<String> waiting = live.stream().map(job -> job.uid).toList();
        waiting.forEach(queue::withdraw);
        learn(started.stream()
                .map(index -> submissions.until(fromMillis, jobs.get(index), index))
                .toList());
        started.sort(Comparator.comparing(index -> jobs.get(index).request(), RecordedJob.Request.HARDEST_FIRST));
        site.withoutLimits(cluster, () -> started.forEach(index -> resume(jobs.get(index), index)));
        driver.sync();
        waiting.forEach(
                uid -> queue.update(cluster.state().job(uid).orElseThrow().job()));
        // A job may be withdrawn at this very time, so the first pass comes after the ends.
        driver.advanceTo(fromMillis);
        return next;
    }

    /** Gives the queue the run times and the usage of the jobs before the window. Each has held its minimum request. */
    private void learn(List<Job> earlier) {
        ClusterState state = cluster.state();
        QueueSettings settings = JobFacts.settings(state.meta());
        QuotaMeter meter = new QuotaMeter(state.meta().getAcceleratorsList());
        PastJobs past = new PastJobs();
        DecayedUsage usage = new DecayedUsage(settings.getHalfLifeMillis());
        for (Job job : earlier) {
            past.add(job);
            Map<String, BigInteger> held =
                    JobFacts.request(state, meter, job.getSpec()).amounts();
            long from = job.getStatus().getAllocatedMillis();
            long to = job.getStatus().getFinishedMillis();
            usage.add(job.getTenant(), held, from, to);
            if (settings.getUserFairShare()) {
                usage.add(QuotaAccounts.share(job.getTenant(), JobClasses.user(job)), held, from, to);
            }
        }
        queue.learn(past);
        queue.setReleasedUsage(usage);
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
        if (job.timedOut() || !job.problem().isEmpty()) {
            dependents.failed(job.recorded());
        }
        dependents.ended(job.recorded(), cluster.timeMillis());
        done.add(job);
        progress.done(1);
    }

    /** A job that already runs goes on under any rules, for the rest of its time. */
    private void resume(RecordedJob recorded, int index) {
        long elapsed = fromMillis - recorded.start();
        if (elapsed >= recorded.run()) {
            dependents.ended(recorded, fromMillis);
            progress.done(1);
            return;
        }
        Job.Builder job = submissions.asGranted(recorded, index).toBuilder();
        long limit = recorded.request().timeLimit();
        job.getSpecBuilder().setTimeLimitMillis(limit == 0 ? 0 : Math.max(1_000, limit - elapsed));
        Optional<String> problem = admit(job.build(), recorded, fromMillis);
        if (problem.isPresent()) {
            job.getSpecBuilder().setJobClass(JobClasses.NONE).clearQos();
            admit(job.build(), recorded, fromMillis).ifPresent(again -> finished(ReplayedJob.notRun(recorded, again)));
        }
        driver.pass();
    }

    private void arrive(RecordedJob recorded, int index) {
        unsubmitted.put(index, recorded);
        dependents.await(
                recorded.conditions(),
                () -> {
                    long since = recorded.eligible() < fromMillis ? recorded.eligible() : cluster.timeMillis();
                    array(recorded)
                            .ifPresentOrElse(
                                    array -> array.add(since, eligible -> submit(recorded, index, eligible)),
                                    () -> submit(recorded, index, since));
                },
                () -> {
                    unsubmitted.remove(index);
                    finished(ReplayedJob.notRun(recorded, "a job that it depends on does not succeed"));
                });
    }

    private Optional<ArrayBacklog> array(RecordedJob job) {
        return Optional.of(job.conditions().array())
                .filter(uid -> !uid.isEmpty())
                .map(uid -> arrays.computeIfAbsent(
                        uid,
                        first -> new ArrayBacklog(
                                driver,
                                cluster::timeMillis,
                                this::isHalfEmpty,
                                job.conditions().maxRunning())));
    }

    private boolean isHalfEmpty() {
        Counts counts = cluster.state().counts();
        return counts.liveJobs() < JobLimits.LIVE_JOBS_MAX / 2 && counts.liveTasks() < JobLimits.LIVE_TASKS_MAX / 2;
    }

    private void submit(RecordedJob recorded, int index, long eligibleMillis) {
        unsubmitted.remove(index);
        if (recorded.withdrawn() != 0 && recorded.withdrawn() <= cluster.timeMillis()) {
            finished(ReplayedJob.notRun(recorded, ""));
            return;
        }
        admit(submissions.of(recorded, index), recorded, eligibleMillis)
                .ifPresent(problem -> finished(ReplayedJob.notRun(recorded, problem)));
    }

    /** Returns why the job was refused. */
    private Optional<String> admit(Job job, RecordedJob recorded, long eligibleMillis) {
        try {
            Job complete = SubmissionLimits.withDefaults(cluster.state(), ClassAdmission.admit(cluster.state(), job));
            LiveJob admitted = new LiveJob(recorded, complete.getSpec(), eligibleMillis);
            admitted.uid = driver.submit(complete, admitted);
            live.add(admitted);
            array(recorded).ifPresent(array -> array.count(1, 0));
            if (recorded.conditions().deadlineMillis() != 0) {
                long needed = complete.getSpec().getTimeLimitMillis() == 0 ? 0 : JobFacts.shortestLimit(complete);
                driver.at(recorded.conditions().deadlineMillis() - needed, admitted::missDeadline);
            }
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
        private final JobSpec spec;
        private ReplayedJob replayed;
        private String uid = "";

        /** Holds the work that the next run does not have to repeat. */
        private long keptMillis;

        private long waitsSinceMillis;
        private boolean runs;

        LiveJob(RecordedJob recorded, JobSpec spec, long eligibleMillis) {
            this.spec = spec;
            this.waitsSinceMillis = eligibleMillis;
            this.recorded = recorded;
            this.replayed = ReplayedJob.notRun(recorded, "");
            this.keptMillis = recorded.started() ? Math.max(0, fromMillis - recorded.start()) : 0;
        }

        @Override
        public long start(GangPlacement gang) {
            long now = cluster.timeMillis();
            long limit = gang.getTimeLimitMillis() == 0 ? spec.getTimeLimitMillis() : gang.getTimeLimitMillis();
            long run = isShorterThanRecorded(limit) ? Math.min(recorded.run(), keptMillis + limit) : recorded.run();
            replayed = replayed.startedAt(now - keptMillis, now - waitsSinceMillis, run);
            runs = true;
            array(recorded).ifPresent(array -> array.count(-1, 1));
            dependents.started(recorded, now);
            return run - keptMillis;
        }

        /** A job may have run for longer than its own limit, in several attempts or while it stopped. */
        private boolean isShorterThanRecorded(long limit) {
            long had = recorded.request().timeLimit();
            return limit != 0
                    && (had == 0 || limit < had)
                    && recorded.start() >= fromMillis
                    && recorded.request().spec().isPresent();
        }

        void missDeadline() {
            if (!replayed.ran()) {
                replayed = ReplayedJob.notRun(recorded, "it cannot finish by its deadline");
                driver.cancel(uid);
            }
        }

        @Override
        public void preempted() {
            keptMillis = recorded.request().keepsWork() ? cluster.timeMillis() - replayed.lastStart() : 0;
            replayed = replayed.preempted();
            waitsSinceMillis = cluster.timeMillis();
            runs = false;
            array(recorded).ifPresent(array -> array.count(1, -1));
            if (spec.getNoRequeue()) {
                driver.at(cluster.timeMillis(), () -> driver.cancel(uid));
            }
            passAtPlannedEnd();
        }

        @Override
        public void ended() {
            passAtPlannedEnd();
            live.remove(this);
            array(recorded).ifPresent(array -> array.count(runs ? 0 : -1, runs ? -1 : 0));
            finished(replayed);
        }

        /** A run that is cut short still causes a pass when it would have ended, and the replay lasts until then. */
        private void passAtPlannedEnd() {
            long end = replayed.lastStart() + replayed.runMillis();
            if (replayed.ran() && end > cluster.timeMillis()) {
                driver.at(end, () -> {});
            }
        }
    }
}

package io.surestate.scheduler.cluster;

import io.surestate.api.JobGates;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Plan;
import io.surestate.scheduler.calendar.PreallocatedNodes;
import io.surestate.scheduler.cluster.backfill.HeadReservations;
import io.surestate.scheduler.cluster.backfill.RunningEnds;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.job.PastJobs;
import io.surestate.scheduler.cluster.job.SetAsideJobs;
import io.surestate.scheduler.cluster.memory.Change;
import io.surestate.scheduler.cluster.memory.ChangeDetector;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.cluster.pending.Feasibility;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.SuspectNodes;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.cluster.wait.ReasonCache;
import io.surestate.scheduler.cluster.wait.WaitExplainer;
import io.surestate.scheduler.cluster.wait.WaitRecords;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.JobQueue;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.scheduler.queue.RunHistory;
import io.surestate.scheduler.recurring.RecurringJobs;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PresentViews;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Decides which jobs start, where, and which must stop for them. This is the built-in scheduler. On the leader {@code
 * SchedulingLoop} drives it, and estimates and replays drive it in virtual time.
 *
 * <p>These rules always hold:
 *
 * <ul>
 *   <li>It only proposes. The ledger checks its plans as it checks those of any scheduler, so an outdated plan is
 *       refused and never allocates a resource twice.
 *   <li>Nothing in it is replicated. A new leader builds a new queue from the state and the history, and a change of
 *       policy needs no feature level.
 * <li>It has no thread. The same calls and the same random numbers give the same plans, unless a pass reaches its deadline.
 *   <li>What it reuses from earlier passes lies in its {@link Memory}.
 *   <li>At most one plan is under way: its result reaches {@link #planned} before the next one is made.
 * </ul>
 *
 * <p>The caller shows it each new state with {@link #follow}, and each changed job with {@link #update}, which queues a
 * job that may start. {@link #plan} asks the {@link Phases} in order, and the caller commits the plan. A job that the
 * ledger refused backs off and is queued again. {@link #nextPlanMillis} says when there is work although nothing has changed.
 *
 * <p>Callers give and get cluster time in milliseconds. This class is not thread-safe, except where a method says so. Other threads read what it has {@link
 * #published}.
 */
public final class ClusterQueue {
    private final QueueOptions options;
    private final RunHistory history;
    private final UsageTracker tracker;
    private final PendingJobs pending;
    private final RunningEnds ends = new RunningEnds();
    private final Timers delayed = new Timers();
    private final ReasonCache reasons;
    private final Memory memory;
    private final PlanBackoff backoff;
    private final PassParts parts;
    private final Preallocator preallocator;

    private final Phases phases;
    private final Starts starts;

    /** Holds the last version of each running job. */
    private final Map<String, Job> running = new LinkedHashMap<>();

    private ClusterTime now = ClusterTime.ZERO;

    /** Creates a queue that knows nothing of the past. The same random numbers give the same plans. */
    public ClusterQueue(RandomGenerator random) {
        this(random, () -> 0);
    }

    /** Creates a queue whose passes have a deadline on this clock, so that a new job does not wait for a long one. */
    public ClusterQueue(RandomGenerator random, LongSupplier monotonicNanos) {
        this(QueueOptions.learning(random, QueueOrder.AREA_LEARNED, Backfill.EASY, monotonicNanos));
    }

    /** Returns a new queue like this one with another kind of memory, such as {@link Memory#off}. */
    public ClusterQueue withMemory(Supplier<Memory> kind) {
        return new ClusterQueue(options.withMemory(kind));
    }

    /** Ends each plan after one of these jobs, for tests that compare single jobs with the elements of an array. */
    public void endPlansAfter(Predicate<Job> jobs) {
        pending.endPlansAfter(jobs);
    }

    /** Returns the queue of the servers, except that it packs by best fit, which costs a small cluster far less time. */
    public static ClusterQueue packingByBestFit() {
        return new ClusterQueue(QueueOptions.BEST_FIT);
    }

    /** Returns a queue that has another policy than that of the servers. */
    public static ClusterQueue replaying(RandomGenerator random, QueueOrder order, Backfill backfill) {
        return new ClusterQueue(QueueOptions.learning(random, order, backfill, () -> 0));
    }

    private ClusterQueue(QueueOptions options) {
        this(options, new RunHistory(), new DecayedUsage(1), new RecurringJobs(), SetAsideJobs.NONE);
    }

    private ClusterQueue(
            QueueOptions options,
            RunHistory history,
            DecayedUsage past,
            RecurringJobs recurring,
            SetAsideJobs setAside) {
        this.options = options;
        this.history = history;
        this.memory = options.memory().get();
        this.reasons = new ReasonCache(options.memory());
        this.tracker = new UsageTracker(past, memory);
        this.pending = new PendingJobs(new JobQueue(options.order(), options.backfill(), history), tracker);
        this.backoff = new PlanBackoff(setAside);
        this.preallocator = new Preallocator(tracker, pending, recurring);
        Feasibility feasibility = new Feasibility(tracker);
        this.parts = new PassParts(
                tracker,
                pending,
                options.scheduler().get().sleeping(memory.isOn()),
                new PresentViews(),
                feasibility,
                new HeadReservations(tracker, feasibility, ends),
                new SearchBudget(options.monotonicNanos()),
                backoff,
                new MissedTurns());
        this.phases = new Phases(parts, options.learns());
        this.starts = phases.starts;
    }

    /**
     * Returns a queue for simulations that has the snapshot's running jobs and none that are pending. It does not
     * learn.
     */
    public static ClusterQueue continuing(QueueSnapshot snapshot) {
        ClusterQueue queue = new ClusterQueue(
                QueueOptions.ESTIMATING,
                snapshot.history(),
                snapshot.past().copy(),
                new RecurringJobs(),
                SetAsideJobs.NONE);
        queue.follow(snapshot.state(), snapshot.clusterMillis());
        snapshot.state().jobs().stream()
                .map(JobEntry::job)
                .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING)
                .forEach(queue::update);
        queue.tracker.setPreallocated(snapshot.preallocated());
        queue.starts.adopt(snapshot.reservations());
        return queue;
    }

    /** Gives a queue from {@link #continuing} the state, past usage and reservations of another snapshot. The caller updates its jobs. */
    public void resume(QueueSnapshot snapshot) {
        follow(snapshot.state(), snapshot.clusterMillis());
        tracker.resume(snapshot.past().copy());
        tracker.setPreallocated(snapshot.preallocated());
        starts.adopt(snapshot.reservations());
        memory.changed(Change.PLAN_UNDONE);
    }

    /** Returns a queue without state or jobs that knows what this one has learned, and leaves these jobs alone. */
    public ClusterQueue emptied(SetAsideJobs setAside) {
        return new ClusterQueue(options, history, tracker.past().released(), recurringJobs(), setAside);
    }

    SetAsideJobs setAside() {
        return backoff.setAside();
    }

    /** Advances the queue to this state and time. */
    public void follow(ClusterState state, long clusterMillis) {
        ClusterTime before = now;
        now = new ClusterTime(clusterMillis);
        if (!state.equals(tracker.state())) {
            pending.follow(state, now);

            pending.queue().setStarvationLimit(JobFacts.settings(state.meta()).getStarvationLimitMillis());
            if (options.learns()) {
                preallocator.followTenants();
            }
        }
        if (!tracker.stops().nextOverdue(before).isAfter(now)) {
            memory.changed(Change.OVERDUE_STOP);
        }
        if (parts.missedTurns().follow(state, now)) {
            memory.changed(Change.QUEUED_JOB);
        }
        delayed.takeDue(now).forEach(this::reload);
        pending.endDomainWaits(now);
    }

    /** Takes the latest version of a job that is new, changed or finished. */
    public void update(Job job) {
        JobFailure.run(job, () -> {
            if (backoff.isSetAside(job, now)) {
                withdraw(job.getUid());
                delayed.set(job.getUid(), backoff.until(job.getUid()));
            } else {
                take(job);
            }
            ends.follow(job, tracker.state());
            if (job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING) {
                ChangeDetector.ofRunningJob(Optional.ofNullable(running.put(job.getUid(), job)), job)
                        .forEach(memory::changed);
            } else {
                running.remove(job.getUid());
            }
        });
    }

    private void take(Job job) {
        String uid = job.getUid();
        JobStatus status = job.getStatus();
        ClusterTime notBefore = new ClusterTime(
                        Math.max(status.getNotBeforeMillis(), status.getTurn().getNotBeforeMillis()))
                .max(backoff.until(uid));
        boolean waits = JobFacts.isQueued(job) && JobGates.isSchedulable(job);
        delayed.clear(uid);
        if (waits && !notBefore.isAfter(now)) {
            pending.put(JobFacts.asQueued(job), now);
            if (SuspectNodes.until(job).isAfter(now)) {
                delayed.set(uid, SuspectNodes.until(job));
            }
        } else {
            withdraw(uid);
            if (waits) {
                delayed.set(uid, notBefore);
            }
        }
        parts.missedTurns().update(job);
        preallocator.update(job);

        if (status.getFinishedMillis() != 0) {
            finished(job);
        }
    }

    /** Takes a job out of the queue until its next update. */
    public void withdraw(String uid) {
        pending.remove(uid);
        phases.preemptor.forget(uid);
    }

    private void finished(Job job) {
        pending.finished(job.getUid());
        backoff.forget(job.getUid());
        phases.growth.delays().forget(job.getUid());
        if (options.learns()) {
            JobFacts.runTime(job)
                    .ifPresent(ran -> pending.queue().ended(JobFacts.queued(0, job, Quantities.ZERO), ran));
        }
    }

    private void reload(String uid) {
        tracker.state().job(uid).map(JobEntry::job).ifPresent(this::update);
    }

    /** Replaces the run times that the queue has learned so far. */
    public void learn(PastJobs past) {
        history.replaceWith(past.runTimes());
        pending.queue().historyChanged();
        memory.changed(Change.QUEUED_JOB);
    }

    /** Takes the usage of the allocations that were released up to the state that it has followed last. */
    public void setReleasedUsage(DecayedUsage released) {
        tracker.past().setReleased(released);
        memory.changed(Change.QUEUED_JOB);
    }

    /** Returns the detector of recurring jobs, to which the caller may add past runs. Any thread may call this. */
    public RecurringJobs recurringJobs() {
        return preallocator.recurringJobs();
    }

    /** Returns the recurring jobs that are expected, with the nodes that are kept for them. */
    public List<PreallocatedNodes> preallocated() {
        return preallocator.published();
    }

    /** Returns the number of queued jobs. */
    public int size() {
        return pending.size();
    }

    /** Counts the queued jobs that all passes have looked at. */
    long offers() {
        return pending.queue().offers();
    }

    /** Returns when {@link #plan} next has work if nothing changes, or {@link Long#MAX_VALUE} if it never has. */
    public long nextPlanMillis() {
        return phases.dueAt(now)
                .min(ClusterTime.at(preallocator.dueAt(), tracker.state()))
                .min(expected(Change.WINDOW))
                .min(expected(Change.PROTECTION))
                .min(tracker.stops().nextOverdue(now))
                .min(delayed.earliest())
                .min(parts.missedTurns().nextEnd())
                .min(pending.nextDomainWaitEnd())
                .millis();
    }

    private ClusterTime expected(Change change) {
        return ClusterTime.at(memory.expectedAt(change), tracker.state());
    }

    /** Returns when the next job stops waiting for few domains, or {@link Long#MAX_VALUE}. */
    public long nextDomainWaitEndMillis() {
        return pending.nextDomainWaitEnd().millis();
    }

    /** Returns when a preemption that had to wait for its turn is tried, or {@link Long#MAX_VALUE}. */
    public long nextPreemptionMillis() {
        return phases.preemptor
                .dueAt()
                .min(expected(Change.PROTECTION))
                .min(tracker.stops().nextOverdue(now))
                .millis();
    }

    /** Returns the timestamp at which an advance reservation next begins or ends, or {@link Long#MAX_VALUE}. */
    public long nextCalendarChangeMillis() {
        return memory.expectedAt(Change.WINDOW);
    }

    /** Computes the next plan, if there is one. Its result must reach {@link #planned} before the next call. */
    public Optional<Plan> plan(NodeSignals signals) {
        if (preallocator.dueAt() <= timestamp()) {
            preallocator.refresh(timestamp());
        }
        if (nextPlanMillis() > now.millis()) {
            return Optional.empty();
        }
        memory.advance(timestamp());
        memory.expect(Change.WINDOW, tracker.calendar(timestamp()).nextChange());
        return phases.plan(timestamp(), signals);
    }

    /** Returns what the last call of {@link #plan} that had work has done. */
    public PassStatistics lastPass() {
        return phases.lastPass();
    }

    /**
     * Takes the result of a plan, after {@link #follow} has shown a state that holds it.
     *
     * @param refused the message for each job that the ledger refused; these back off
     */
    public void planned(Plan plan, Map<String, String> refused) {
        starts.committed();
        memory.changed(Change.QUEUED_JOB);
        for (GangPlacement gang : plan.getGangsList()) {
            String uid = gang.getJobUid();
            Optional<Job> job = tracker.state().job(uid).map(JobEntry::job);
            if (refused.containsKey(uid) && job.isPresent()) {
                backoff.refused(uid, refused.get(uid), now);
            } else {
                backoff.forget(uid);
            }
            if (refused.containsKey(uid)
                    || job.filter(JobFacts::isQueued)
                            .filter(JobGates::isSchedulable)
                            .isPresent()) {
                memory.changed(Change.PLAN_UNDONE);
            }
            job.ifPresent(this::update);
        }
        if (!refused.isEmpty()) {
            phases.preemptor.backOff(now);
        }
    }

    /**
     * Queues this version of a job, runs a pass, and returns whether that placed the job. Only simulations call this.
     *
     * @param reclaims whether the job may preempt for its guarantee
     */
    public boolean probeStart(Job job, boolean reclaims) {
        BackfillReservations before = reservations();
        pending.put(job, now);
        List<GangPlacement> gangs =
                starts.pass(timestamp(), NodeSignals.NONE, false).gangs();
        if (gangs.isEmpty() && reclaims) {
            gangs = phases.preemptor.forGuaranteedStarts(
                    starts.openNodes(timestamp()), NodeSignals.NONE, job.getTenant()::equals);
        }
        if (!gangs.isEmpty()) {
            memory.changed(Change.PLAN_UNDONE);
        }
        gangs.forEach(gang -> reload(gang.getJobUid()));
        parts.heads().adopt(before);
        return gangs.stream().anyMatch(gang -> gang.getJobUid().equals(job.getUid()));
    }

    /** Returns the present backfill reservations. */
    public BackfillReservations reservations() {
        return starts.reservations();
    }

    /** Returns those that can be in the way of a queued job. */
    public BackfillReservations reservationsConcerning(Job job) {
        return pending.named(job.getUid())
                .map(entry -> reservations()
                        .concerning(tracker.eligibleNodes()
                                .contains(entry.requests().nodes(tracker))))
                .orElseGet(this::reservations);
    }

    /** Returns the explainer of why the jobs wait at this moment. Any thread may use it. */
    public WaitExplainer waits() {
        return new WaitExplainer(
                new WaitRecords(
                        tracker.state(),
                        now,
                        pending.byUid(),
                        starts.searches(),
                        phases.preemptor.blocked(),
                        backoff.conflicts(),
                        setAside()),
                reasons);
    }

    /** Returns what other threads may read of this moment. */
    public PublishedQueue published() {
        return new PublishedQueue(
                waits(),
                reservations(),
                preallocated(),
                phases.preemptor.blocked().byService(),
                setAside());
    }

    /** Returns a job's expected run time in milliseconds, if it is known. Any thread may call this. */
    public OptionalLong predict(Job job) {
        return JobFacts.predict(history, job);
    }

    /** Lists the first {@code limit} of the selected jobs. */
    public QueueSnapshot snapshot(Predicate<Job> selected, int limit) {
        return new SnapshotBuilder(tracker, pending, timestamp())
                .build(now.millis(), history, reservations(), selected, limit);
    }

    /** Takes a {@link #snapshot} in which the only selected job is one that has not been submitted. */
    public QueueSnapshot snapshotWith(Job draft) {
        pending.put(draft.toBuilder().setCreatedMillis(timestamp()).build(), now);
        try {
            return snapshot(job -> job.getUid().equals(draft.getUid()), 1);
        } finally {
            pending.remove(draft.getUid());
        }
    }

    private long timestamp() {
        return now.timestamp(tracker.state());
    }
}

package io.surestate.scheduler.cluster;

import io.surestate.api.JobGates;
import io.surestate.api.Names;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanMode;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.calendar.PreallocatedNodes;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.cluster.backfill.BackfillPlanner;
import io.surestate.scheduler.cluster.backfill.BackfillReservation;
import io.surestate.scheduler.cluster.backfill.HeadReservations;
import io.surestate.scheduler.cluster.backfill.RunningEnds;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.PastJobs;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.PlannedGang;
import io.surestate.scheduler.cluster.pending.SuspectNodes;
import io.surestate.scheduler.cluster.preemption.Preemptor;
import io.surestate.scheduler.cluster.usage.UsageTracker;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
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
 *   <li>It has no clock and no thread. The same calls and the same random numbers give the same plans.
 *   <li>At most one plan is under way: its result reaches {@link #planned} before the next one is made.
 * </ul>
 *
 * <p>The caller shows it each new state with {@link #follow}, and each changed job with {@link #update}, which queues a
 * job that may start. {@link #plan} first completes the gangs that restart in place. Then a {@code SchedulingPass}
 * tries the queued jobs in order. The first job that is blocked can get the backfill reservation, and later ones then
 * start only if they are not expected to delay it. {@code Preemptor} looks for victims if nothing starts, or before the
 * pass if it is overdue. If the plan is still empty, {@code Growth} adds tasks to elastic gangs. The caller commits the
 * plan. A job that the ledger refused backs off and is queued again. {@link #nextPlanMillis} says when there is work
 * although nothing has changed.
 *
 * <p>Times are cluster time. This class is not thread-safe, except for {@link #predict} and the methods that say so.
 */
public final class ClusterQueue {
    /** While jobs keep starting, preemption gets a turn this often. It also waits so long after a failed attempt. */
    private static final long PREEMPTION_INTERVAL_MILLIS = 500;

    /** A start frees nothing, but outdates the reasons of waiting jobs. They are computed again this much later. */
    private static final long REASON_REFRESH_MILLIS = 1_000;

    /**
     * Time alone changes who is behind a reservation and who may use it: shares drift, jobs become overdue, predictions
     * expire. So while anything is reserved, a pass runs this often.
     */
    private static final long REORDER_MILLIS = 5_000;

    private final RunHistory history;
    private final boolean learns;
    private final UsageTracker tracker;
    private final PendingJobs pending;
    private final RunningEnds ends = new RunningEnds();

    private final Timers delayed = new Timers();
    private final PlanBackoff backoff = new PlanBackoff();
    private final PassParts parts;
    private final Preemptor preemptor;
    private final Successors successors;
    private final Growth growth;
    private final BrokenSliceRelease brokenSlices;
    private final Replacements replacements;
    private final Preallocator preallocator;
    private final WaitExplainer waits;
    private volatile Optional<BackfillReservation> head = Optional.empty();

    private long now;
    private boolean changed;
    private long passedAtRelease = -1;
    private long wakeAt = Long.MAX_VALUE;
    private long calendarChangeAt = Long.MAX_VALUE;
    private long refreshAt = Long.MAX_VALUE;
    private boolean lastPlanStarted;
    private boolean preemptionDue;
    private long nextPreemptionAt;

    /** Creates a queue that knows nothing of the past. The same random numbers give the same plans. */
    public ClusterQueue(RandomGenerator random) {
        this(
                new RunHistory(),
                true,
                new DecayedUsage(1),
                DefaultScheduler.placing(random),
                true,
                QueueOrder.AREA_LEARNED,
                Backfill.EASY);
    }

    /** Returns a queue that makes the same plans but does not explain why jobs wait, which replays do not need. */
    public static ClusterQueue withoutReasons(RandomGenerator random) {
        return replaying(random, QueueOrder.AREA_LEARNED, Backfill.EASY);
    }

    /** Returns a queue that makes the same plans without skipping jobs, for tests to compare with. */
    static ClusterQueue offeringEveryJob(RandomGenerator random) {
        ClusterQueue queue = new ClusterQueue(random);
        queue.pending.stopGrouping();
        return queue;
    }

    /** Returns a queue without reasons that has another policy than that of the servers. */
    public static ClusterQueue replaying(RandomGenerator random, QueueOrder order, Backfill backfill) {
        return new ClusterQueue(
                new RunHistory(), true, new DecayedUsage(1), DefaultScheduler.placing(random), false, order, backfill);
    }

    private ClusterQueue(
            RunHistory history,
            boolean learns,
            DecayedUsage past,
            DefaultScheduler scheduler,
            boolean explains,
            QueueOrder order,
            Backfill backfill) {
        this.history = history;
        this.learns = learns;
        this.tracker = new UsageTracker(past);
        this.pending = new PendingJobs(new JobQueue(order, backfill, history), tracker);
        BackfillPlanner planner = new BackfillPlanner(tracker);
        this.parts = new PassParts(
                tracker,
                pending,
                scheduler,
                new PresentViews(),
                planner,
                new HeadReservations(tracker, planner, ends),
                new SearchBudget(),
                new WaitClassifier(tracker, planner),
                new CordonedStarts(tracker, pending),
                explains);
        this.preemptor = new Preemptor(tracker, pending);
        this.successors = new Successors(tracker, pending);
        this.brokenSlices = new BrokenSliceRelease(tracker, pending);
        this.growth = new Growth(tracker, scheduler, backoff, brokenSlices);
        this.replacements = new Replacements(tracker, scheduler, backoff);
        this.preallocator = new Preallocator(tracker, pending);
        this.waits = new WaitExplainer(pending, preemptor.blocked(), parts.cordoned(), this::head);
    }

    /**
     * Returns a queue for simulations that has the snapshot's running jobs and none that are pending. It does not
     * learn.
     */
    public static ClusterQueue continuing(QueueSnapshot snapshot) {
        ClusterQueue queue = new ClusterQueue(
                snapshot.history(),
                false,
                snapshot.past().copy(),
                DefaultScheduler.probing(),
                true,
                QueueOrder.AREA_LEARNED,
                Backfill.EASY);
        queue.follow(snapshot.state(), snapshot.clusterMillis());
        snapshot.state().jobs().stream()
                .map(JobEntry::job)
                .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING)
                .forEach(queue::update);
        queue.tracker.setPreallocated(snapshot.preallocated());
        queue.head = snapshot.head();
        queue.parts.heads().adopt(snapshot.head());
        return queue;
    }

    /** Advances the queue to this state and time. */
    public void follow(ClusterState state, long clusterMillis) {
        now = clusterMillis;
        if (!state.equals(tracker.state())) {
            changed |= !state.growing().isEmpty();
            pending.follow(state, now);
            pending.queue().setStarvationLimit(JobFacts.settings(state.meta()).getStarvationLimitMillis());
            if (learns) {
                preallocator.followTenants();
            }
        }
        delayed.takeDue(now).forEach(this::reload);
        changed |= pending.endDomainWaits(now, head.map(BackfillReservation::job));
    }

    /** Takes the latest version of a job that is new, changed or finished. */
    public void update(Job job) {
        String uid = job.getUid();
        JobStatus status = job.getStatus();
        long notBefore = Math.max(status.getNotBeforeMillis(), backoff.untilMillis(uid));
        boolean waits = JobFacts.isOwn(job) && JobGates.isSchedulable(job);
        delayed.clear(uid);
        if (waits && notBefore <= now) {
            pending.put(job, now);
            changed = true;
            if (SuspectNodes.untilMillis(job) > now) {
                delayed.set(uid, SuspectNodes.untilMillis(job));
            }
        } else {
            withdraw(uid);
            if (waits) {
                delayed.set(uid, notBefore);
            }
        }
        if (ends.follow(uid, status)) {
            // Reservations, and what did not fit behind them, were computed from the old end.
            tracker.released();
        }
        preallocator.update(job);
        if (status.getFinishedMillis() != 0) {
            finished(job);
        }
    }

    /** Takes a job out of the queue until its next update. */
    public void withdraw(String uid) {
        changed |= pending.remove(uid);
        preemptor.blocked().clear(uid);
    }

    private void finished(Job job) {
        backoff.forget(job.getUid());
        growth.delays().forget(job.getUid());
        waits.clearConflict(job.getUid());
        if (learns) {
            JobFacts.runTime(job)
                    .ifPresent(ran -> pending.queue().ended(JobFacts.queued(0, job, Quantities.ZERO), ran));
        }
    }

    private void reload(String uid) {
        tracker.state().job(uid).map(JobEntry::job).ifPresent(this::update);
    }

    /** Replaces what the queue has learned so far. */
    public void learn(PastJobs past) {
        history.replaceWith(past.runTimes());
        pending.queue().historyChanged();
        tracker.restore(past.usage(), timestamp());
        changed = true;
    }

    /** Returns the detector of recurring jobs, to which the caller may add past runs. Any thread may call this. */
    public RecurringJobs recurringJobs() {
        return preallocator.recurringJobs();
    }

    /**
     * Returns the recurring jobs that are expected, with the nodes that are kept for them. Any thread may call this.
     */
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
        if (changed || passedAtRelease != tracker.releaseCount()) {
            return now;
        }
        long timed = Math.min(Math.min(wakeAt, preallocator.dueAt()), Math.min(calendarChangeAt, refreshAt));
        long offset = tracker.state().meta().getWallOffsetMillis();
        return Math.min(
                Math.min(timed == Long.MAX_VALUE ? timed : timed - offset, delayed.earliest()),
                Math.min(nextPreemptionMillis(), nextDomainWaitEndMillis()));
    }

    /** Returns when the next job stops waiting for few domains, or {@link Long#MAX_VALUE}. */
    public long nextDomainWaitEndMillis() {
        return pending.nextDomainWaitEndMillis();
    }

    /** Returns when a preemption that had to wait for its turn is tried, or {@link Long#MAX_VALUE}. */
    public long nextPreemptionMillis() {
        return preemptionDue ? nextPreemptionAt : Long.MAX_VALUE;
    }

    /** Returns the timestamp at which an advance reservation next begins or ends, or {@link Long#MAX_VALUE}. */
    public long nextCalendarChangeMillis() {
        return calendarChangeAt;
    }

    /** Computes the next plan, if there is one. Its result must reach {@link #planned} before the next call. */
    public Optional<Plan> plan(NodeSignals signals) {
        if (preallocator.dueAt() <= timestamp()) {
            preallocator.refresh(timestamp());
        }
        if (nextPlanMillis() > now) {
            return Optional.empty();
        }
        if (Math.min(calendarChangeAt, refreshAt) <= timestamp()) {
            refreshAt = Long.MAX_VALUE;
            tracker.released();
        }
        ReservationCalendar calendar = tracker.calendar(timestamp());
        calendarChangeAt = calendar.nextChange();
        preemptionDue |= (changed || passedAtRelease != tracker.releaseCount()) && canPreempt();
        boolean preemptionLate =
                preemptionDue && now >= nextPreemptionAt + PREEMPTION_INTERVAL_MILLIS && lastPlanStarted;
        List<GangPlacement> gangs = replacements.place(calendar, head, signals);
        gangs = gangs.isEmpty() && lastPlanStarted ? successors.nominate(calendar) : gangs;
        gangs = gangs.isEmpty() && preemptionLate ? preempt(calendar) : gangs;
        gangs = gangs.isEmpty() ? start(calendar, signals) : gangs;
        wakeAt = Math.min(wakeAt, replacements.wakeAt());
        lastPlanStarted = !gangs.isEmpty();
        gangs = gangs.isEmpty() ? successors.nominate(calendar) : gangs;
        gangs = gangs.isEmpty() ? brokenSlices.forQueuedJob(calendar, head) : gangs;
        gangs = gangs.isEmpty() && preemptionDue && now >= nextPreemptionAt ? preempt(calendar) : gangs;
        if (gangs.isEmpty()) {
            gangs = growth.grow(calendar, head, signals);
            wakeAt = Math.min(wakeAt, growth.wakeAt());
        }
        return Optional.of(gangs)
                .filter(some -> !some.isEmpty())
                .map(some -> Plan.newBuilder()
                        .setScheduler(Names.SCHEDULER_DEFAULT)
                        .setSeenRevision(tracker.state().revision())
                        .setMode(PlanMode.PLAN_MODE_PER_GROUP)
                        .addAllGangs(some)
                        .build());
    }

    private boolean canPreempt() {
        return !tracker.tree().created().isEmpty()
                || tracker.rules().hasPreemption()
                || !tracker.state().policy().reservations().isEmpty();
    }

    private List<GangPlacement> start(ReservationCalendar calendar, NodeSignals signals) {
        SchedulingPass pass = new SchedulingPass(parts, calendar, signals);
        List<PlannedGang> started = pass.run();
        PassReservations reserved = pass.reservations();
        if (!pass.isFull() || reserved.head().isPresent()) {
            waits.setHeadFailure(reserved.headFailure());
            head = reserved.head();
        }
        if (!started.isEmpty()) {
            parts.heads().adopt(head);
        }
        changed = parts.budget().exceeded();
        passedAtRelease = tracker.releaseCount();
        wakeAt = parts.heads().wakeAt();
        if (learns && !reserved.isEmpty() && size() > 1) {
            wakeAt = Math.min(wakeAt, timestamp() + REORDER_MILLIS);
        }
        return started.isEmpty() ? parts.cordoned().place(calendar, head, signals) : dequeue(started);
    }

    private List<GangPlacement> preempt(ReservationCalendar calendar) {
        List<GangPlacement> gangs = preemptor.clearReservedNodes(calendar);
        gangs = gangs.isEmpty()
                ? dequeue(preemptor.preempt(calendar, head).stream().toList())
                : gangs;
        growth.delays().preempting(tracker.state(), gangs, now);
        preemptionDue = !gangs.isEmpty() || preemptor.isUnfinished();
        nextPreemptionAt = gangs.isEmpty() ? now + PREEMPTION_INTERVAL_MILLIS : now;
        return gangs;
    }

    private List<GangPlacement> dequeue(List<PlannedGang> started) {
        List<GangPlacement> gangs = started.stream()
                .map(gang -> gang.completed(pending.of(gang.job())))
                .toList();
        gangs.forEach(gang -> pending.remove(gang.getJobUid()));
        return gangs;
    }

    /**
     * Takes the result of a plan, after {@link #follow} has shown a state that holds it.
     *
     * @param refused the message for each job that the ledger refused; these back off
     */
    public void planned(Plan plan, Map<String, String> refused) {
        changed = true;
        if (learns && size() > 0) {
            refreshAt = Math.min(refreshAt, timestamp() + REASON_REFRESH_MILLIS);
        }
        for (GangPlacement gang : plan.getGangsList()) {
            String uid = gang.getJobUid();
            Optional<Job> job = tracker.state().job(uid).map(JobEntry::job);
            if (refused.containsKey(uid) && job.isPresent()) {
                backoff.refused(uid, now);
                waits.setConflict(uid, refused.get(uid));
            } else {
                backoff.forget(uid);
                waits.clearConflict(uid);
            }
            if (refused.containsKey(uid) || job.filter(JobGates::isSchedulable).isPresent()) {
                tracker.released();
            }
            job.ifPresent(this::update);
        }
        if (!refused.isEmpty()) {
            nextPreemptionAt = now + PREEMPTION_INTERVAL_MILLIS;
        }
    }

    /**
     * Queues this version of a job, runs a pass without preemption, and returns whether that placed the job. Only
     * simulations call this.
     */
    public boolean probeStart(Job job) {
        Optional<BackfillReservation> before = head;
        pending.put(job, now);
        List<GangPlacement> gangs = start(tracker.calendar(timestamp()), NodeSignals.NONE);
        if (!gangs.isEmpty()) {
            tracker.released();
        }
        gangs.forEach(gang -> reload(gang.getJobUid()));
        parts.heads().adopt(before);
        return gangs.stream().anyMatch(gang -> gang.getJobUid().equals(job.getUid()));
    }

    /** Returns the reserved nodes and resources that a running job must not use when it moves. */
    public Reserved reservedAgainst(Job job) {
        Reserved backfill = head.map(BackfillReservation::reserved).orElse(Reserved.NOTHING);
        Set<String> nodes = new TreeSet<>(backfill.nodes());
        tracker.calendar(timestamp())
                .closedTo(tracker.tree().path(job.getTenant()), JobFacts.limit(job))
                .forEach(window -> nodes.addAll(window.reservation().getNodesList()));
        return new Reserved(nodes, backfill.consumables());
    }

    /** Returns, for each service, how many of its ready replicas a preemption waits for. Any thread may call this. */
    public Map<String, Integer> blockedPreemptions() {
        return preemptor.blocked().byService();
    }

    /** Returns the present backfill reservation. */
    public Optional<BackfillReservation> head() {
        return head;
    }

    /** Returns the explainer of why this queue's jobs wait. Any thread may call this. */
    public WaitExplainer waits() {
        return waits;
    }

    /** Returns a job's expected run time in milliseconds, if it is known. */
    public OptionalLong predict(Job job) {
        return JobFacts.predict(history, job);
    }

    /** Lists the first {@code limit} of the selected jobs. */
    public QueueSnapshot snapshot(Predicate<Job> selected, int limit) {
        return new SnapshotBuilder(tracker, pending, timestamp()).build(now, history, head, selected, limit);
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
        return now + tracker.state().meta().getWallOffsetMillis();
    }
}

package io.surestate.server.subsystem.scheduling;

import io.surestate.api.Names;
import io.surestate.api.WaitReasons;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.SchedulerStatistics;
import io.surestate.api.v1.TopologySummary;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.autoscale.NodeWait;
import io.surestate.scheduler.calendar.PreallocatedNodes;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.PublishedQueue;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.SetAsideJobs;
import io.surestate.scheduler.cluster.reason.GateReason;
import io.surestate.scheduler.cluster.reason.NominationReason;
import io.surestate.scheduler.recurring.RecurringJobs;
import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.rule.Rules;
import io.surestate.scheduler.summary.DomainSummaries;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.controller.Planner;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.apply.ChangedJobs;
import io.surestate.server.replication.commit.CommandOutcome;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the built-in scheduler on the leader: one plan at a time, committed as one command, then the next from the state
 * that it made. The passes run in a {@link QueueWorker} on the planner's thread, so the leader loop only hands over news and
 * proposes. Only the leader loop calls this class, except where a method says otherwise.
 */
public final class SchedulingLoop implements Controller {
    /** This loop serves the jobs that name this scheduler. */
    public static final String SCHEDULER = Names.SCHEDULER_DEFAULT;

    private static final Logger LOG = LoggerFactory.getLogger(SchedulingLoop.class);
    /** Reading history does not compete with a leader's start. */
    private static final long LEARN_AFTER_MILLIS = 3_000;

    private static final String NO_MORE =
            "nothing fits within its topology constraints and quota, or pending jobs come first";

    private final ControllerContext at;
    private final Planner planner;
    private final ChangedJobs changes;
    private final SchedulerCounters counters;
    private final Executor reader;
    private final TelemetryCache telemetry;
    private final long stateBytesMax;
    private volatile Optional<QueueWorker> worker = Optional.empty();
    private UnaryOperator<NodeSignals> signals = UnaryOperator.identity();
    private Function<Job, Optional<String>> missingKey = job -> Optional.empty();
    private volatile Map<String, NodeWait> nodeWaits = Map.of();
    private boolean planInFlight;
    private long offeredRevision;
    private long seenRunUpdates;
    private boolean hasNews;
    private long nextRunMillis;
    private long learnAtMillis;

    /**
     * Creates the loop, which does nothing until this server leads.
     *
     * @param planner has a thread of its own
     * @param reader runs what may wait for the disk
     */
    public SchedulingLoop(
            ControllerContext at,
            Planner planner,
            ChangedJobs changes,
            SchedulerCounters counters,
            Executor reader,
            TelemetryCache telemetry,
            long stateBytesMax) {
        this.stateBytesMax = stateBytesMax;
        this.at = at;
        this.planner = planner;
        this.changes = changes;
        this.counters = counters;
        this.reader = reader;
        this.telemetry = telemetry;
    }

    /** Returns why a job is pending or does not grow, as of the last pass, or empty if it was not examined yet. Any thread may call this. */
    public Optional<String> reason(StateView view, Job job) {
        if (JobState.wasStoppedForRestartInPlace(job)) {
            return NominationReason.ofRestart(job);
        }
        Optional<String> setAside = setAsideReason(job.getUid());
        if (setAside.isPresent()) {
            return setAside;
        }
        Optional<JobEntry> growing = view.state().job(job.getUid()).filter(JobEntry::wantsMore);
        String lacking = growing.map(entry -> entry.wantsTasks() ? "more tasks: " : "spares: ")
                .orElse("");
        if (!JobFacts.isOwn(job)) {
            return queuedReason(job.getUid())
                    .filter(any -> job.getStatus().getTurn().getMissed() == 0)
                    .or(() -> Optional.of(lacking + GateReason.ofExternal(job)));
        }
        if (growing.isPresent()) {
            return Optional.of(lacking
                    + published()
                            .flatMap(queue -> queue.waits().growthObstacle(job.getUid()))
                            .orElse(NO_MORE));
        }
        Optional<String> queued = queuedReason(job.getUid());
        return nodeWait(job.getUid())
                .map(wait -> wait.beside(queued.orElse("")))
                .or(() -> queued);
    }

    /** Returns why the scheduler leaves a job alone, if a pass has failed on it or its key is missing. Any thread may call this. */
    public Optional<String> setAsideReason(String uid) {
        return published().flatMap(queue -> queue.setAside().reason(uid));
    }

    /** Returns why a queued job did not fit when it was last tried, without what node pools add. Any thread may call this. */
    public Optional<String> queuedReason(String uid) {
        return published().flatMap(queue -> queue.waits().reasonWithReclaim(uid));
    }

    /** Returns the code of {@link #reason} for a job that is pending and not gated. It is empty unless this server leads. Any thread may call this. */
    public Optional<WaitReason> waitReason(Job job) {
        if (!JobFacts.isOwn(job)) {
            return Optional.of(
                    WaitReasons.of(WaitCode.WAIT_CODE_SCHEDULER, job.getSpec().getScheduler()));
        }
        return published()
                .map(present -> nodeWait(job.getUid())
                        .map(NodeWait::code)
                        .filter(code -> code.getCode() != WaitCode.WAIT_CODE_UNSPECIFIED)
                        .orElseGet(() -> present.waits().waitReason(job)));
    }

    /** Returns what this leader has counted. Any thread may call this. */
    public SchedulerStatistics statistics() {
        return counters.read().toBuilder()
                .setThreads(ManagementFactory.getThreadMXBean().getThreadCount())
                .build();
    }

    /** Returns what a job waits for from node pools. Any thread may call this. */
    public Optional<NodeWait> nodeWait(String uid) {
        return Optional.ofNullable(nodeWaits.get(uid));
    }

    /** Takes the pool controller's latest findings, by job uid. */
    public void setNodeWaits(Map<String, NodeWait> waits) {
        nodeWaits = waits;
    }

    /** Returns, for each service, how many of its ready replicas a preemption waits for. Any thread may call this. */
    public Map<String, Integer> blockedPreemptions() {
        return published().map(PublishedQueue::blockedPreemptions).orElse(Map.of());
    }

    /** Returns a job's expected run time in milliseconds. Any thread may call this. */
    public OptionalLong predict(Job job) {
        return worker.map(present -> present.predict(job)).orElse(OptionalLong.empty());
    }

    /** Returns the detector of this term, which is empty unless this server leads. Any thread may call this. */
    public Optional<RecurringJobs> recurringJobs() {
        return worker.map(QueueWorker::recurringJobs);
    }

    /** Returns the recurring jobs that are expected, with the nodes kept for them. Any thread may call this. */
    public List<PreallocatedNodes> preallocated() {
        return published().map(PublishedQueue::preallocated).orElse(List.of());
    }

    /** Returns the backfill reservations as of the last pass. Any thread may call this. */
    public BackfillReservations reservations() {
        return published().map(PublishedQueue::reservations).orElse(BackfillReservations.NONE);
    }

    /** Sums up the domains of a state with this leader's reservations. Any thread may call this, but the leader loop should not. */
    public TopologySummary topology(ClusterState state) {
        Optional<PublishedQueue> queue = published();
        return DomainSummaries.of(
                state,
                timestamp(state),
                queue.map(PublishedQueue::preallocated).orElse(List.of()),
                queue.map(PublishedQueue::reservations).orElse(BackfillReservations.NONE));
    }

    /** Reads the queue between two passes. Any thread may call this. Fails with {@link Refused} unless this server leads. */
    public CompletableFuture<QueueSnapshot> snapshot(Function<ClusterQueue, QueueSnapshot> read) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            QueueWorker present = worker.orElseThrow(() -> Refused.of(
                                    ErrorCode.ERROR_CODE_UNAVAILABLE,
                                    "queue: not loaded yet (expected: a leader that has started)"));
                            offerNews(present);
                            return present;
                        },
                        at.loop())
                .thenCompose(present -> CompletableFuture.supplyAsync(() -> present.read(read), planner::betweenRuns));
    }

    /** Returns the plan of a pass on a queue of its own, without proposing it. Any thread of any server may call this. */
    public Optional<Plan> dryRun() {
        return new QueueWorker(
                        at,
                        new SchedulerCounters(at.monotonicNanos()),
                        SetAsideJobs.lackingKeys(missingKey),
                        failure -> {})
                .run(state -> NodeSignals.NONE)
                .plan();
    }

    /** Returns the queue as of its last pass, if this server leads. Any thread may call this. */
    public Optional<PublishedQueue> published() {
        return worker.map(QueueWorker::published);
    }

    private long timestamp(ClusterState state) {
        return at.clock().millis() + state.meta().getWallOffsetMillis();
    }

    /** Takes the function that says why this server cannot decrypt a job, which then waits. Call this before the server starts. */
    public void setMissingKey(Function<Job, Optional<String>> missingKey) {
        this.missingKey = missingKey;
    }

    /** Changes the telemetry that passes see, with which a test injects faults into them. */
    void wrapSignals(UnaryOperator<NodeSignals> wrapper) {
        signals = wrapper;
    }

    @Override
    public Optional<Planner> planner() {
        return Optional.of(planner);
    }

    @Override
    public void begin(long term) {
        changes.enable(true);
        counters.reset(timestamp(at.views().newest().state()));
        worker =
                Optional.of(new QueueWorker(at, counters, SetAsideJobs.lackingKeys(missingKey), planner::countFailure));
        planInFlight = false;
        offeredRevision = -1;
        seenRunUpdates = 0;
        boolean hasHistory = at.views().newest().state().meta().getFinishedJobs() > 0;
        learnAtMillis = hasHistory ? at.clock().millis() + LEARN_AFTER_MILLIS : Long.MAX_VALUE;
    }

    @Override
    public void end() {
        changes.enable(false);
        worker = Optional.empty();
        counters.setJobsSetAside(0);
    }

    @Override
    public void poll() {
        worker.ifPresent(present -> {
            offerNews(present);
            long now = at.clock().millis();
            if (now >= learnAtMillis) {
                learnAtMillis = Long.MAX_VALUE;
                learn(present);
            }
            if (!planInFlight && (hasNews || now >= nextRunMillis) && planner.isReady()) {
                hasNews = false;
                NodeSignals live = signals.apply(telemetry);
                planner.plan(
                        () -> present.run(state -> withUplinks(state, live)),
                        run -> ran(present, run),
                        defect -> hasNews = true);
            }
        });
    }

    private void offerNews(QueueWorker present) {
        StateView view = at.views().newest();
        List<Job> changed = changes.takeUpTo(view.revision());
        if (view.revision() != offeredRevision || !changed.isEmpty()) {
            offeredRevision = view.revision();
            present.offer(view.state(), changed);
            hasNews = true;
        }
        // The reader of history adds the past runs of recurring jobs to the queue's detector itself.
        long runUpdates = present.recurringJobs().runUpdateCount();
        hasNews |= runUpdates != seenRunUpdates;
        seenRunUpdates = runUpdates;
    }

    private void offer(QueueWorker present, Consumer<ClusterQueue> result) {
        offerNews(present);
        present.offer(result);
        hasNews = true;
    }

    /** This runs on the planner's thread. */
    private NodeSignals withUplinks(ClusterState state, NodeSignals live) {
        if (Rules.of(state.meta().getRulesList()).count(Rule.UPLINK)) {
            telemetry.updateUplinks(state.nodes());
        }
        return live;
    }

    private void learn(QueueWorker present) {
        long term = at.proposals().term();
        reader.execute(new HistoryScan(
                at.views().newest(),
                reader,
                past -> at.proposals().onLoop(term, () -> offer(present, queue -> queue.learn(past)))));
    }

    private void ran(QueueWorker present, QueueWorker.Run run) {
        nextRunMillis = run.nextRunMillis();
        counters.setJobsSetAside(present.published().setAside().size());
        run.plan().ifPresent(plan -> {
            planInFlight = true;
            at.proposals()
                    .propose(
                            Envelope.newBuilder()
                                    .setCommitPlan(CommitPlan.newBuilder()
                                            .setPlan(plan)
                                            .addAllArraysWithoutRoom(ElementRoom.arraysWithout(
                                                    at.views().newest().state(), plan, stateBytesMax))),
                            (committed, failure) -> planned(present, plan, committed, failure));
        });
        poll();
    }

    private void planned(
            QueueWorker present, Plan plan, @Nullable CommandOutcome committed, @Nullable Throwable failure) {
        planInFlight = false;
        Map<String, String> refused = new HashMap<>();
        if (committed == null) {
            LOG.warn("Plan commit failed: {}", String.valueOf(failure));
        } else if (committed.outcome().hasRejected()) {
            String message = committed.outcome().getRejected().getMessage();
            LOG.warn("Plan rejected: {}", message);
            plan.getGangsList().forEach(gang -> refused.put(gang.getJobUid(), message));
        } else {
            committed
                    .outcome()
                    .getPlan()
                    .getConflictsList()
                    .forEach(conflict -> refused.put(conflict.getJobUid(), conflict.getMessage()));
        }
        offer(present, queue -> queue.planned(plan, refused));
        if (committed != null) {
            poll();
        }
    }
}

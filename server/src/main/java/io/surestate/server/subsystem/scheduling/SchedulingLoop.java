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
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.autoscale.NodeWait;
import io.surestate.scheduler.calendar.PreallocatedNodes;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.reason.RestartReason;
import io.surestate.scheduler.recurring.RecurringJobs;
import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.rule.Rules;
import io.surestate.scheduler.summary.DomainSummaries;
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
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the built-in scheduler on the leader: one plan at a time, committed as one command, then the next from the state
 * that it made. Only the leader loop calls it, except where a method says otherwise.
 */
public final class SchedulingLoop implements Controller {
    /** This loop serves the jobs that name this scheduler. */
    public static final String SCHEDULER = Names.SCHEDULER_DEFAULT;

    private static final Logger LOG = LoggerFactory.getLogger(SchedulingLoop.class);
    /** A new leader loads its queue in steps, between which it serves heartbeats. */
    private static final int LOADED_PER_POLL = 5_000;
    /** After a pass that placed nothing the loop rests this many times as long, so that it leaves most time to requests. */
    private static final int REST_FACTOR = 4;
    /** The rest is no longer than this or the pass, since new jobs wait meanwhile. */
    private static final long REST_NANOS_MAX = 200_000_000;
    /** A pass this short needs no rest. */
    private static final long SHORT_PASS_NANOS = 10_000_000;
    /** Reading history does not compete with a leader's start. */
    private static final long LEARN_AFTER_MILLIS = 3_000;

    private static final String NO_MORE =
            ": nothing fits within its topology constraints and quota, or pending jobs come first";

    private final ControllerContext at;
    private final Planner planner;
    private final ChangedJobs changes;
    private final SchedulerCounters counters;
    private final Executor reader;
    private final TelemetryCache telemetry;
    private volatile Optional<ClusterQueue> queue = Optional.empty();
    private volatile Map<String, NodeWait> nodeWaits = Map.of();
    /** Holds the last uid that was loaded, and is empty once all are. */
    private Optional<String> loadedTo = Optional.empty();

    private boolean planInFlight;
    private long restUntilNanos;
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
            TelemetryCache telemetry) {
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
            return RestartReason.of(job);
        }
        Optional<JobEntry> growing = view.state().job(job.getUid()).filter(JobEntry::wantsMore);
        if (growing.isPresent()) {
            return Optional.of((growing.get().wantsTasks() ? "more tasks" : "spares") + NO_MORE);
        }
        if (!JobFacts.isOwn(job)) {
            return Optional.of("a plan of scheduler " + job.getSpec().getScheduler());
        }
        Optional<String> queued = queuedReason(job.getUid());
        return nodeWait(job.getUid())
                .map(wait -> wait.beside(queued.orElse("")))
                .or(() -> queued);
    }

    /** Returns why a queued job did not fit when it was last tried, without what node pools add. Any thread may call this. */
    public Optional<String> queuedReason(String uid) {
        return queue.flatMap(present -> present.waits().reason(uid));
    }

    /** Returns the code of {@link #reason} for a job that is pending and not gated. It is empty unless this server leads. Any thread may call this. */
    public Optional<WaitReason> waitReason(Job job) {
        if (!JobFacts.isOwn(job)) {
            return Optional.of(
                    WaitReasons.of(WaitCode.WAIT_CODE_SCHEDULER, job.getSpec().getScheduler()));
        }
        return queue.map(present -> nodeWait(job.getUid())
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
        return queue.map(ClusterQueue::blockedPreemptions).orElse(Map.of());
    }

    /** Returns a job's expected run time in milliseconds. Any thread may call this. */
    public OptionalLong predict(Job job) {
        return queue.map(present -> present.predict(job)).orElse(OptionalLong.empty());
    }

    /** Returns the detector of this term, which is empty unless this server leads. Any thread may call this. */
    public Optional<RecurringJobs> recurringJobs() {
        return queue.map(ClusterQueue::recurringJobs);
    }

    /** Returns the recurring jobs that are expected, with the nodes kept for them. Any thread may call this. */
    public List<PreallocatedNodes> preallocated() {
        return queue.map(ClusterQueue::preallocated).orElse(List.of());
    }

    /** Sums up the domains of a state with this leader's reservations. Any thread may call this, but the leader loop should not. */
    public TopologySummary topology(ClusterState state) {
        return DomainSummaries.of(
                state,
                at.clock().millis() + state.meta().getWallOffsetMillis(),
                preallocated(),
                queue.flatMap(ClusterQueue::head));
    }

    /** Reads the queue on the leader loop. Any thread may call this. Fails with {@link Refused} unless this server leads. */
    public CompletableFuture<QueueSnapshot> snapshot(Function<ClusterQueue, QueueSnapshot> read) {
        return CompletableFuture.supplyAsync(
                () -> {
                    ClusterQueue present = queue.filter(any -> loadedTo.isEmpty())
                            .orElseThrow(() -> Refused.of(
                                    ErrorCode.ERROR_CODE_UNAVAILABLE,
                                    "queue: not loaded yet (expected: a leader that has started)"));
                    sync(present);
                    return read.apply(present);
                },
                at.loop());
    }

    /** Returns what a running job that moves must leave to others. */
    PlacementView.Reserved reservedAgainst(Job job) {
        return queue.map(present -> present.reservedAgainst(job)).orElse(PlacementView.Reserved.NOTHING);
    }

    @Override
    public Optional<Planner> planner() {
        return Optional.of(planner);
    }

    @Override
    public void begin(long term) {
        changes.enable(true);
        counters.reset(at.clock().millis() + at.views().newest().state().meta().getWallOffsetMillis());
        queue = Optional.of(new ClusterQueue(new SplittableRandom(1)));
        loadedTo = Optional.of("");
        planInFlight = false;
        restUntilNanos = at.monotonicNanos().getAsLong();
        boolean hasHistory = at.views().newest().state().meta().getFinishedJobs() > 0;
        learnAtMillis = hasHistory ? at.clock().millis() + LEARN_AFTER_MILLIS : Long.MAX_VALUE;
    }

    @Override
    public void end() {
        changes.enable(false);
        queue = Optional.empty();
    }

    @Override
    public void poll() {
        queue.ifPresent(present -> {
            StateView view = sync(present);
            loadedTo.ifPresent(uid -> load(present, view, uid));
            if (at.clock().millis() >= learnAtMillis) {
                learnAtMillis = Long.MAX_VALUE;
                learn(present, view);
            }
            boolean rested = at.monotonicNanos().getAsLong() - restUntilNanos >= 0;
            if (loadedTo.isEmpty()
                    && !planInFlight
                    && rested
                    && present.nextPlanMillis() <= at.clock().millis()) {
                plan(present, view);
            }
        });
    }

    private StateView sync(ClusterQueue present) {
        StateView view = at.views().newest();
        present.follow(view.state(), at.clock().millis());
        changes.takeUpTo(view.revision()).forEach(present::update);
        return view;
    }

    private void load(ClusterQueue present, StateView view, String after) {
        List<Job> jobs = view.state().jobsAfter(after).stream()
                .limit(LOADED_PER_POLL)
                .map(JobEntry::job)
                .toList();
        jobs.forEach(present::update);
        loadedTo = jobs.size() < LOADED_PER_POLL
                ? Optional.empty()
                : Optional.of(jobs.get(jobs.size() - 1).getUid());
    }

    private void learn(ClusterQueue present, StateView view) {
        long term = at.proposals().term();
        long now = at.clock().millis() + view.state().meta().getWallOffsetMillis();
        reader.execute(new HistoryScan(
                at.views(), view, now, reader, past -> at.proposals().onLoop(term, () -> present.learn(past))));
    }

    private void plan(ClusterQueue present, StateView view) {
        long began = at.monotonicNanos().getAsLong();
        if (Rules.of(view.state().meta().getRulesList()).count(Rule.UPLINK)) {
            telemetry.updateUplinks(view.state().nodes());
        }
        Optional<Plan> plan = present.plan(telemetry);
        long ended = at.monotonicNanos().getAsLong();
        counters.addPass(ended - began);
        long excess = Math.max(0, ended - began - SHORT_PASS_NANOS);
        restUntilNanos =
                ended + (plan.isPresent() ? excess : Math.max(excess, Math.min(REST_NANOS_MAX, excess * REST_FACTOR)));
        plan.ifPresent(some -> {
            planInFlight = true;
            at.proposals()
                    .propose(
                            Envelope.newBuilder()
                                    .setCommitPlan(CommitPlan.newBuilder().setPlan(some)),
                            (committed, failure) -> planned(present, some, committed, failure));
        });
    }

    private void planned(
            ClusterQueue present, Plan plan, @Nullable CommandOutcome committed, @Nullable Throwable failure) {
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
        sync(present);
        present.planned(plan, refused);
        if (committed != null) {
            poll();
        }
    }
}

package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.GuaranteedQuota;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.pending.Feasibility;
import io.surestate.scheduler.cluster.pending.LimitedRequest;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.PlannedGang;
import io.surestate.scheduler.cluster.preemption.FailedClaims.Claimants;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.queue.JobRange;
import io.surestate.scheduler.queue.QueueVisitor;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.tenant.FairShare;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Offers claimants a preemption one after the other, until their plan is full. Single use. */
final class PreemptionTurn implements QueueVisitor {
    private static final int GANGS_MAX = 256;

    /** A plan ends after this many searches times the nodes, so that the jobs that fit do not wait for it. */
    private static final long NODE_VISITS_MAX = 500_000;

    private final UsageTracker tracker;
    private final NodeSignals signals;
    private final PendingJobs pending;
    private final FailedClaims failed;
    private final Preemptor preemptor;
    private final GuaranteedQuota guaranteed;
    private final FairShare shares;
    private final Set<String> uids = new LinkedHashSet<>();
    private final List<PlannedGang> started = new ArrayList<>();

    /** Holds, by uid, the jobs for which something is reserved. They may use more than others of their class, whose failures say nothing about them. */
    private final Map<String, PendingJobs.Entry> holders = new LinkedHashMap<>();

    private Optional<PreemptionPlan> plan = Optional.empty();
    private Predicate<LimitedRequest> offered = any -> false;
    private OpenNodes open;
    private long searches;
    private boolean full;

    PreemptionTurn(Preemptor preemptor, OpenNodes open, NodeSignals signals, FailedClaims failed) {
        this.preemptor = preemptor;
        this.tracker = open.tracker();
        this.guaranteed = new GuaranteedQuota(tracker);
        this.open = open;
        this.signals = signals;
        this.pending = preemptor.pending();
        this.failed = failed;
        this.shares = pending.fairShare(open.calendar().now());

        open.holders()
                .flatMap(job -> pending.named(job.getUid()).stream())
                .forEach(entry -> holders.put(entry.job().getUid(), entry));
    }

    /** Looks for free nodes or other victims for a job whose own do not stop. Call it before all other offers. */
    void offerAgain(JobEntry entry) {
        Job job = entry.job();
        Claimants key = new FailedClaims.Nominated(job.getUid());
        if (!acceptsMore() || failed.skippedFromMillis(key, tracker.rules().priority(job)) != Long.MAX_VALUE) {
            return;
        }
        long now = open.calendar().now();
        plan = Optional.of(preemptor.beginPlan(now));
        plan.get().withdraw(job);
        Optional<GangPlacement> gang = entry.awaitsGrowth()
                ? offer(
                        key,
                        job,
                        () -> Claimant.growing(tracker, entry, now),
                        Claimant.leastTask(tracker, job),
                        any -> true)
                : offer(
                        key,
                        job,
                        () -> open.elsewhere(job),
                        JobFacts.request(tracker.state(), tracker.meter(), job.getSpec()),
                        any -> true);
        plan = plan.filter(any -> gang.isPresent());
    }

    /** A gang starts on its suspect nodes again within seconds unless others are free, so it stops no job to avoid them. */
    void offerRestart(JobEntry entry) {
        Job job = entry.job();
        if (job.getStatus().getRestart().getSuspectNodesCount() == 0 && acceptsMore() && mayPreempt(job.getTenant())) {
            List<Allocation> kept = List.copyOf(tracker.state().nominatedFor(job.getUid()));
            offer(
                    new FailedClaims.Nominated(job.getUid()),
                    job,
                    () -> Claimant.replacing(tracker, job, kept),
                    Claimant.leastTask(tracker, job),
                    any -> true);
        }
    }

    /** @param delayed whether the gang must not yet take what is free */
    void offerGrowth(JobEntry entry, boolean delayed) {
        Job job = entry.job();
        if (acceptsMore()) {
            offer(
                    new FailedClaims.Growing(
                            job.getUid(),
                            job.getGeneration(),
                            open.domainWait(job).isActive(),
                            open.kept()),
                    job,
                    () -> Claimant.growing(tracker, entry, open.calendar().now()),
                    Claimant.leastTask(tracker, job),
                    found -> !delayed || !found.victims().gangs().isEmpty());
        }
    }

    /** Offers the jobs for which a pass has found no room, in the order of the queue. */
    void offerBlockedJobs() {
        offerQueue(limited -> isBlocked(limited)
                && (outranksOthers(limited.requests().tenant()) || guaranteed.hasRoomToStart(limited.requests())));
    }

    /** Offers these tenants' jobs that are within a guarantee, in the order of the queue. */
    void offerGuaranteedJobs(Predicate<String> tenants) {
        offerQueue(
                limited -> tenants.test(limited.requests().tenant()) && guaranteed.hasRoomToStart(limited.requests()));
    }

    private void offerQueue(Predicate<LimitedRequest> jobs) {
        offered = jobs.and(limited -> !Feasibility.isKnownInfeasible(tracker, limited.requests()));
        pending.queue().offer(open.calendar().now(), shares, this::mayPreempt, this);
    }

    /** Returns whether any job of the tenant could have a right to preempt. */
    private boolean mayPreempt(String tenant) {
        return outranksOthers(tenant) || guaranteed.isUnused(tenant);
    }

    private boolean outranksOthers(String tenant) {
        return tracker.rules().hasPreemption()
                || tracker.tree().member(tenant).tenant().getPreemptLowerPriority();
    }

    private TenantUsage usage() {
        return plan.map(begun -> begun.usage).orElseGet(tracker::usage);
    }

    @Override
    public Predicate<JobRange> skipped(Object group, int priority) {
        if (!(group instanceof LimitedRequest limited)) {
            return JobRange.NONE;
        }
        if (!offered.test(limited)) {
            return JobRange.ALL;
        }
        long from = failed.skippedFromMillis(new FailedClaims.Queued(limited, Optional.empty()), priority);
        List<Job> untried = holders.values().stream()
                .filter(entry -> from != Long.MAX_VALUE && entry.limited().equals(limited))
                .filter(entry -> failed.skippedFromMillis(key(entry), priority) > JobFacts.limit(entry.job()))
                .map(PendingJobs.Entry::job)
                .toList();
        return range -> range.requestedMin() >= from
                && untried.stream().noneMatch(job -> range.mayHave(JobFacts.limit(job), JobFacts.queuedSince(job)));
    }

    private Claimants key(PendingJobs.Entry entry) {
        return new FailedClaims.Queued(
                entry.limited(), Optional.of(entry.job().getUid()).filter(holders::containsKey));
    }

    /** A job that a class limit holds back may share that limit with jobs that it can preempt. */
    private static boolean isBlocked(LimitedRequest limited) {
        return limited.violation().isPresent()
                || limited.requests().lastFailure().isPresent();
    }

    @Override
    public boolean take(QueuedJob job) {
        PendingJobs.Entry entry = pending.of(job);
        if (!JobFacts.isOwn(entry.job())
                || uids.contains(entry.job().getUid())
                || !offered.test(entry.limited())
                || gainsGuarantee(entry.job(), entry.requests().request(tracker))) {
            return false;
        }
        Optional<GangPlacement> gang = offer(
                key(entry),
                entry.job(),
                () -> Claimant.starting(tracker, entry).runningFor(job.predicted()),
                entry.requests().request(tracker),
                any -> true);
        if (gang.isEmpty() && holders.containsKey(entry.job().getUid())) {
            failed.share(key(entry), new FailedClaims.Queued(entry.limited(), Optional.empty()));
        }
        gang.ifPresent(placed -> {
            started.add(new PlannedGang(job, placed));
            shares.charge(entry.accounts(), tracker.measure(placed));
            // The limit on the jobs of a further partition is checked once for each plan.
            full |= entry.alternative();
        });
        return gang.isPresent();
    }

    /**
     * Adds a claimant to the plan if it has victims.
     *
     *
     * @param least is what it takes at least
     */
    private Optional<GangPlacement> offer(
            Claimants key, Job job, Supplier<Claimant> request, Quantities least, Predicate<Preemption> wanted) {
        return JobFailure.attribute(job, () -> offer(key, request.get(), least, wanted));
    }

    private Optional<GangPlacement> offer(
            Claimants key, Claimant claimant, Quantities least, Predicate<Preemption> wanted) {
        Job job = claimant.job();
        int priority = tracker.rules().priority(job);
        if (failed.skippedFromMillis(key, priority) <= Math.max(0, claimant.millis())) {
            return Optional.empty();
        }
        ClaimSearch search = new ClaimSearch(open, claimant, least, usage());
        // A queued job gets free nodes from the pass, which a nominated one has left.
        boolean leavesVictims = key instanceof FailedClaims.Nominated && claimant.kind() == Claimant.Kind.START;
        if (!search.hasRights() && !leavesVictims) {
            failed.hasNoRights(key, priority);
            return Optional.empty();
        }
        PreemptionPlan begun =
                plan.orElseGet(() -> preemptor.beginPlan(open.calendar().now()));
        plan = Optional.of(begun);
        if (!begun.isCurrentFor(job, open)) {
            full = true;
            return Optional.empty();
        }
        Optional<Preemption> found = search.find(begun)
                .or(() -> leavesVictims ? search.withoutVictims(begun) : Optional.empty())
                .filter(wanted)
                .map(mildest -> search.nearData(begun, mildest, signals));
        searches += search.searches();
        preemptor.block(
                job,
                found.isPresent() ? Collections.emptyMap() : search.shortfalls(),
                open.calendar().now());
        if (found.isPresent() && begun.add(claimant, found.get())) {
            return Optional.of(added(job, begun.gangs()));
        }
        full = found.isPresent() && !begun.gangs().isEmpty();
        if (!full) {
            preemptor.defer(job, search.deferred(begun));
            failed.failed(
                    key,
                    priority,
                    key instanceof FailedClaims.Queued
                            ? open.forPreemptionBy(job, 0).sameFromMillis(claimant)
                            : 0);
        }
        return Optional.empty();
    }

    /** A job that comes within a guarantee only through the victims of this plan waits for the next, since the queue may have skipped it. */
    private boolean gainsGuarantee(Job job, Quantities least) {
        return !guaranteed
                .levelsWithRoom(job, least)
                .containsAll(new GuaranteedQuota(tracker, usage()).levelsWithRoom(job, least));
    }

    private GangPlacement added(Job job, List<GangPlacement> gangs) {
        GangPlacement gang = gangs.getLast();
        ClusterState state = tracker.state();
        uids.add(job.getUid());
        open = open.without(job.getUid());
        // A gang that grows or restarts ends the plan, since a later claimant could preempt it. So does one that may
        // take a service below its minReady, which the budgets would hold against all later claimants.
        full = gangs.size() >= GANGS_MAX
                || searches * tracker.nodes().size() > NODE_VISITS_MAX
                || gang.getEvictionsList().stream().anyMatch(Eviction::getIgnoreMinReady)
                || tracker.imex().endsPlan(state, gang, gangs.size())
                || pending.endsPlan(job, uids::contains, open.calendar().now())
                || job.getStatus().getPhase() != JobPhase.JOB_PHASE_PENDING;
        return gang;
    }

    @Override
    public boolean acceptsMore() {
        return !full && !failed.isSpent() && !mustBeRepeated();
    }

    /** Victims may free more than their claimant takes, so beside them a failure of an earlier turn says nothing. */
    boolean mustBeRepeated() {
        return !uids.isEmpty() && failed.reliesOnEarlierTurns();
    }

    /** Returns the gangs of the plan, and takes those that start out of the queue. */
    List<GangPlacement> finish() {
        return started.isEmpty() ? plan.map(PreemptionPlan::gangs).orElse(List.of()) : pending.dequeue(started);
    }
}

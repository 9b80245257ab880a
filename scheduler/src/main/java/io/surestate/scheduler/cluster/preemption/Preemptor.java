package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.backfill.BackfillReservation;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.PlannedGang;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.jobclass.ClassRules;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.DisruptionBudgets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Preempts gangs for advance reservations, to reclaim guaranteed quota, by priority within a tenant, and by class. Not thread-safe. */
public final class Preemptor {
    /** This many jobs of each tenant and priority may preempt. */
    private static final int CANDIDATES_PER_QUEUE = 32;

    private static final int SEARCHES_MAX = 8;
    /** A job that reaches its time limit this soon ends instead of being requeued. */
    private static final long EXPIRING_MILLIS = 60_000;

    private final UsageTracker tracker;
    private final PendingJobs pending;
    private final RunningGangs running;
    private final VictimProbes withAll = new VictimProbes();
    private final VictimProbes withSome = new VictimProbes();
    private BlockedPreemptions blocked = BlockedPreemptions.NONE;
    private boolean unfinished;

    /** The allocations of a job on reserved nodes, and the first window that excludes it. */
    private record Intruder(Window window, List<Allocation> allocations) {}

    public Preemptor(UsageTracker tracker, PendingJobs pending) {
        this.tracker = tracker;
        this.pending = pending;
        this.running = new RunningGangs(tracker);
    }

    public BlockedPreemptions blocked() {
        return blocked;
    }

    /** Forgets that the job's preemption is blocked. */
    public void forget(String uid) {
        blocked = blocked.without(uid);
    }

    /** Returns whether the last call left jobs untried. */
    public boolean isUnfinished() {
        return unfinished;
    }

    /** Evicts the jobs of other tenants from the nodes of windows that have begun. An elastic gang shrinks if it can. */
    public List<GangPlacement> clearReservedNodes(ReservationCalendar calendar) {
        ClusterState state = tracker.state();
        Map<String, Intruder> intruders = new TreeMap<>();
        for (Window window : calendar.active()) {
            if (window.preallocated()) {
                continue;
            }
            window.reservation().getNodesList().stream()
                    .flatMap(node -> state.node(node).stream())
                    .flatMap(node -> node.allocations().stream())
                    .filter(allocation -> allocation.hasTask()
                            && !window.admits(tracker.tree().path(allocation.getTenant())))
                    .forEach(allocation -> intruders
                            .computeIfAbsent(
                                    allocation.getTask().getJobUid(), first -> new Intruder(window, new ArrayList<>()))
                            .allocations()
                            .add(allocation));
        }
        long soon = calendar.now() - state.meta().getWallOffsetMillis() + EXPIRING_MILLIS;
        List<GangPlacement> gangs = new ArrayList<>();
        DisruptionBudgets budgets = new DisruptionBudgets(state);
        int evictions = 0;
        for (Map.Entry<String, Intruder> intruder : intruders.entrySet()) {
            Optional<JobEntry> victim = state.job(intruder.getKey())
                    .filter(entry -> Victim.isStoppable(entry.job()) && !expiresBy(entry.job(), soon));
            if (victim.isEmpty()) {
                continue;
            }
            List<Allocation> allocations = new GangParts(state, victim.get().job())
                    .endingWith(intruder.getValue().allocations());
            if (!allocations.isEmpty()
                    && budgets.take(victim.get().job())
                    && evictions + allocations.size() <= LedgerLimits.PLACEMENTS_PER_PLAN_MAX) {
                evictions += allocations.size();
                gangs.add(GangPlacement.newBuilder()
                        .addAllEvictions(JobFacts.evictions(
                                allocations,
                                "reservation " + intruder.getValue().window().name() + " has begun"))
                        .build());
            }
        }
        blocked = blocked.with(BlockedPreemptions.RESERVATIONS, budgets.shortfalls());
        return gangs;
    }

    private static boolean expiresBy(Job job, long clusterMillis) {
        return job.getStatus().getExpiresMillis() != 0 && job.getStatus().getExpiresMillis() <= clusterMillis;
    }

    /** Returns the first job that can start by preempting others, with its evictions. */
    public Optional<PlannedGang> preempt(ReservationCalendar calendar, Optional<BackfillReservation> head) {
        List<QueuedJob> candidates = candidates(calendar.now());
        unfinished = candidates.size() > SEARCHES_MAX;
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        List<Victim> victims = shrinkingFirst(running.cheapestFirst(calendar.now()));
        withAll.follow(tracker);
        withSome.follow(tracker);
        for (QueuedJob job : candidates.subList(0, Math.min(SEARCHES_MAX, candidates.size()))) {
            PendingJobs.Entry entry = pending.of(job);
            NodeScope permitted = NodeScope.outside(calendar.closedTo(
                            tracker.tree().path(job.tenant()),
                            job.requested(),
                            entry.requests().key.needs()))
                    .without(head.filter(reservation -> yieldsTo(entry.job(), reservation.job()))
                            .map(BackfillReservation::reserved)
                            .orElse(Reserved.NOTHING));
            NodeScope scope = tracker.imex().narrow(tracker.state(), entry.job(), permitted);

            forget(entry.job().getUid());
            for (int level : levels(job)) {
                Optional<GangPlacement> gang = JobFailure.attribute(
                        entry.job(),
                        () -> withinMinReady(
                                entry.job(),
                                new VictimSearch(tracker, withAll, withSome, entry, scope, level),
                                victims));
                if (gang.isPresent()) {
                    return Optional.of(new PlannedGang(job, gang.get()));
                }
            }
            if (entry.limited().violation().isPresent()) {
                entry.limited().noVictimsAtRelease = tracker.releaseCount();
            } else {
                entry.requests().noVictims(tracker.releaseCount(), job.priority());
            }
        }
        return Optional.empty();
    }

    /** Elastic gangs shrink before any gang is stopped. */
    private List<Victim> shrinkingFirst(List<Victim> gangs) {
        return gangs.stream()
                .flatMap(victim -> victim.inParts(tracker).stream())
                .sorted(Comparator.comparingDouble(Victim::lostWork))
                .toList();
    }

    /**
     * Finds victims that leave every service its {@code minReady}. If only the replicas that a service cannot spare
     * would make room, it records the job as blocked.
     */
    private Optional<GangPlacement> withinMinReady(Job job, VictimSearch search, List<Victim> victims) {
        ClusterState state = tracker.state();
        Optional<GangPlacement> cheapest = search.among(victims);
        DisruptionBudgets budgets = new DisruptionBudgets(state);
        cheapest.stream()
                .flatMap(gang -> gang.getEvictionsList().stream())
                .flatMap(eviction ->
                        state
                                .allocation(
                                        eviction.getAllocation().getNode(),
                                        eviction.getAllocation().getId())
                                .stream())
                .flatMap(allocation -> state.job(allocation.getTask().getJobUid()).stream())
                .forEach(victim -> budgets.take(victim.job()));
        Map<String, Integer> shortfalls = new TreeMap<>(budgets.shortfalls());
        if (shortfalls.isEmpty()) {
            return cheapest;
        }
        List<Victim> granted = new ArrayList<>();
        for (Victim victim : victims) {
            if (budgets.take(victim.job())) {
                granted.add(victim);
            }
        }
        Optional<GangPlacement> other = search.among(granted);
        if (other.isEmpty()) {
            blocked = blocked.with(job.getUid(), shortfalls);
        }
        return other;
    }

    /**
     * Returns whether the job must respect the head's backfill reservation. A guarantee overrides only that of another
     * tenant.
     */
    private boolean yieldsTo(Job job, Job head) {
        ClassRules rules = tracker.rules();
        return head.getTenant().equals(job.getTenant())
                ? !head.getUid().equals(job.getUid()) && rules.priority(head) >= rules.priority(job)
                : rules.preempts(job) && rules.priority(head) > rules.priority(job);
    }

    /**
     * Returns one job of each class that did not fit, by priority. If there are too many, those that were tried longest
     * ago come first.
     */
    private List<QueuedJob> candidates(long now) {
        boolean byClass = tracker.rules().hasPreemption();
        if (tracker.tree().created().isEmpty() && !byClass) {
            return List.of();
        }
        Map<Object, QueuedJob> firstOfClass = new LinkedHashMap<>();
        for (QueuedJob job : pending.queue()
                .firstOf(tenant -> byClass || !tracker.tree().ancestry(tenant).isEmpty(), CANDIDATES_PER_QUEUE, now)) {
            PendingJobs.Entry entry = pending.of(job);
            firstOfClass.putIfAbsent(entry.limited().violation().isEmpty() ? entry.requests() : entry.limited(), job);
        }
        List<QueuedJob> all = firstOfClass.values().stream()
                .filter(job -> mayHaveVictims(job) && !levels(job).isEmpty())
                .toList();
        return all.size() <= SEARCHES_MAX
                ? all
                : all.stream()
                        .sorted(Comparator.comparingLong(this::triedAtRelease))
                        .toList();
    }

    /** A job that a class limit holds back may share that limit with jobs that it can preempt. */
    private boolean mayHaveVictims(QueuedJob job) {
        PendingJobs.Entry entry = pending.of(job);
        RequestClass requests = entry.requests();
        return requests.infeasibleAtInventory != tracker.inventoryChangeCount()
                && (entry.limited().violation().isPresent()
                        ? tracker.rules().preempts(entry.job())
                                && entry.limited().noVictimsAtRelease != tracker.releaseCount()
                        : requests.lastFailure != null
                                && requests.mayHaveVictims(tracker.releaseCount(), job.priority()));
    }

    private long triedAtRelease(QueuedJob job) {
        PendingJobs.Entry entry = pending.of(job);
        return entry.limited().violation().isPresent()
                ? entry.limited().noVictimsAtRelease
                : entry.requests().noVictimsAtRelease();
    }

    /** Returns the guarantee levels at which the job might start, deepest first. */
    private List<Integer> levels(QueuedJob job) {
        List<TenantTree.Member> ancestry = tracker.tree().ancestry(job.tenant());
        boolean byClass = tracker.rules().preempts(pending.of(job).job());
        if (ancestry.isEmpty() || tracker.rules().isPreemptible(pending.of(job).job())) {
            return byClass ? List.of(0) : List.of();
        }
        boolean byPriority = ancestry.get(ancestry.size() - 1).tenant().getPreemptLowerPriority();
        Quantities request = pending.of(job).requests().request(tracker);
        List<Integer> levels = new ArrayList<>();
        for (int level = ancestry.size(); level > 0; level--) {
            TenantTree.Member member = ancestry.get(level - 1);
            Quantities after = tracker.usage().total(member.name()).plus(request);
            boolean hasRoom = request.resources().stream()
                    .allMatch(resource ->
                            after.clamped(resource) <= member.guaranteed().getOrDefault(resource, Long.MAX_VALUE));
            if (!member.guaranteed().isEmpty() && (hasRoom || byPriority)) {
                levels.add(level);
            }
        }
        if (byPriority || byClass) {
            levels.add(0);
        }
        return levels;
    }
}

package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.DomainViews;
import io.surestate.scheduler.view.FutureViews;
import io.surestate.statemachine.state.query.DisruptionBudgets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Collects the preemptions of one plan, and shows each further claimant the cluster that the earlier ones leave. Single use. */
final class PreemptionPlan {
    final UsageTracker tracker;
    final FutureViews views;
    final TenantUsage usage;

    /** Each probe builds the rows of the nodes that differ from the last one, so probes with nearly all victims have their own scheduler. */
    final DefaultScheduler withAll;

    final DefaultScheduler withSome;

    private final List<RunningGang> running;
    private final List<GangPlacement> gangs = new ArrayList<>();
    private final Set<String> nodes = new TreeSet<>();
    private final List<Job> stoppedReplicas = new ArrayList<>();
    private final Map<Object, List<Victim>> candidates = new LinkedHashMap<>();

    /** Holds the tenants whose guarantees may by now cover more than {@link #running} says. */
    private final Set<String> extended = new TreeSet<>();

    private final Set<Victim.Kind> kinds = EnumSet.noneOf(Victim.Kind.class);
    private final Map<String, Integer> lowestPriorities = new TreeMap<>();
    private List<Eviction> withdrawal = List.of();
    private long lastProtection;
    private int placements;
    private int evictions;

    PreemptionPlan(
            UsageTracker tracker,
            List<RunningGang> running,
            FutureViews views,
            DefaultScheduler withAll,
            DefaultScheduler withSome) {
        this.tracker = tracker;
        this.running = running;
        this.views = views;
        this.usage = tracker.usage().overlay();
        this.withAll = withAll;
        this.withSome = withSome;
        for (RunningGang gang : running) {
            gang.victims.forEach(one -> kinds.add(one.kind()));
            lastProtection = Math.max(lastProtection, gang.protectedUntil);
            lowestPriorities.merge(gang.job.getTenant(), gang.priority, Math::min);
        }
    }

    /** Returns whether any running gang has a part of this kind. */
    boolean hasAny(Victim.Kind kind) {
        return kinds.contains(kind);
    }

    /** Returns whether no running gang of the same tenant has a lower priority. */
    boolean hasLowestPriority(RunningGang gang) {
        return gang.priority <= lowestPriorities.getOrDefault(gang.job.getTenant(), gang.priority);
    }

    /**
     * Returns the guarantee levels at which a claimant may reclaim, given those that have room for it. What a gang adds is no safer than
     * its minimum size. If it reclaimed at a deeper level, two gangs could take from each other for ever.
     */
    List<Integer> reclaimingLevels(Claimant claimant, List<Integer> withRoom) {
        int deepest = claimant.kind() == Claimant.Kind.GROWTH ? levelOf(claimant.job()) : Integer.MAX_VALUE;
        return withRoom.stream()
                .map(level -> Math.min(level, deepest))
                .filter(level -> level > 0)
                .distinct()
                .toList();
    }

    private int levelOf(Job job) {
        return running.stream()
                .filter(gang -> gang.job.getUid().equals(job.getUid()))
                .mapToInt(gang -> gang.level)
                .findFirst()
                .orElse(0);
    }

    /** Returns whether any running gang has not had its minimum run time by this timestamp. */
    boolean protectsAnyAt(long now) {
        return lastProtection > now;
    }

    /** Returns the timestamp at which all of these running gangs have had their minimum run time, or reached their time limit. */
    long protectedUntil(Predicate<RunningGang> some) {

        return running.stream()
                .filter(some)
                .mapToLong(gang -> Math.min(
                        gang.protectedUntil, ClusterTime.expiryOf(gang.job).timestamp(tracker.state())))
                .max()
                .orElse(0);
    }

    List<GangPlacement> gangs() {
        return gangs;
    }

    /** Returns whether what the plan knows of guarantees still holds for a job, and it has taken no node of a reservation that binds the job. */
    boolean isCurrentFor(Job job, OpenNodes open) {
        int deepest = tracker.tree().ancestry(job.getTenant()).size();
        return (nodes.isEmpty()
                        || open.forPreemptionBy(job, deepest).without(job.getUid()).reservations().all().stream()
                                .allMatch(one ->
                                        Collections.disjoint(one.reserved().nodes(), nodes)))
                && hasCurrentGuarantees(job);
    }

    private boolean hasCurrentGuarantees(Job job) {
        return extended.isEmpty()
                || (!tracker.tree().member(job.getTenant()).tenant().getPreemptLowerPriority()
                        && tracker.tree().path(job.getTenant()).containsAll(extended));
    }

    /** Returns what a job with these rights may take, in the {@link VictimOrders#byHarm order of their harm}. */
    List<Victim> candidates(PreemptionRights rights) {
        return candidates.computeIfAbsent(rights.key(), first -> {
            List<Victim> all = VictimOrders.byHarm(
                    running.stream().flatMap(rights::candidates).toList(), budgets());
            all.removeIf(one -> one.gang.taken.contains(one));
            return all;
        });
    }

    /** Returns the disruption budgets of the services, less the replicas that the plan stops. */
    DisruptionBudgets budgets() {
        DisruptionBudgets budgets = new DisruptionBudgets(tracker.state());
        stoppedReplicas.forEach(budgets::take);
        return budgets;
    }

    /** Takes the nominations from the job that will be its only claimant. The ledger withdraws them all with the first. */
    void withdraw(Job job) {
        List<Allocation> nominations = tracker.state().nominatedFor(job.getUid());
        boolean runs = job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING;
        views.commit(List.of(), nominations);
        usage.add(tracker.rules().accounts(job), tracker.held(nominations), -1, runs ? 0 : -1);
        withdrawal = JobFacts.evictions(nominations.subList(0, 1), "the tasks in its way do not stop");
    }

    /** Adds a claimant with its evictions as one gang, so that nothing is evicted unless it gets its resources. Returns false if there is no room. */
    boolean add(Claimant claimant, Preemption preemption) {
        VictimSet victims = preemption.victims();
        GangPlacement.Builder gang = preemption.placement().toBuilder()
                .addAllEvictions(withdrawal)
                .setNominate(true)
                .setPredictedRunMillis(
                        withdrawal.isEmpty() ? 0 : claimant.job().getStatus().getPredictedRunMillis())
                .setNominateGrowth(claimant.kind() == Claimant.Kind.GROWTH);
        List<Allocation> ended = new ArrayList<>();
        for (RunningGang victim : victims.gangs()) {
            boolean byPriority = victim.job.getTenant().equals(claimant.job().getTenant())
                    || preemption.rights().takesByClass(victim);
            List<Allocation> evicted = victims.evicted(victim);
            ended.addAll(evicted);
            List<Eviction> ofVictim = JobFacts.evictions(
                    evicted,
                    (byPriority ? "higher priority of " : "borrowed quota reclaimed for ")
                            + JobFacts.nameFor(victim.job, claimant.job()));
            gang.addAllEvictions(
                    preemption.rights().overridesMinReady(victim) ? MinReadyWaits.forced(ofVictim) : ofVictim);
        }
        if (evictions + withdrawal.size() + ended.size() > LedgerLimits.PLACEMENTS_PER_PLAN_MAX
                || placements + gang.getPlacementsCount() > LedgerLimits.PLACEMENTS_PER_PLAN_MAX) {
            return false;
        }
        evictions += ended.size();
        placements += gang.getPlacementsCount();
        gangs.add(gang.build());
        gang.getPlacementsList().forEach(task -> nodes.add(task.getNode()));
        views.commit(DomainViews.allocations(tracker.state(), preemption.placement()), ended);
        usage.add(
                claimant.accounts(),
                tracker.held(preemption.placement()),
                1,
                claimant.kind() == Claimant.Kind.START ? 1 : 0);
        victims.gangs().forEach(victim -> take(victims, victim));
        return true;
    }

    private void take(VictimSet victims, RunningGang gang) {
        int jobs = victims.kindOf(gang) == Victim.Kind.WHOLE ? -1 : 0;
        List<Allocation> evicted = victims.evicted(gang);
        usage.add(tracker.rules().accounts(gang.job), tracker.held(evicted), -1, jobs);
        evicted.stream().flatMap(gang.guarantees::extendedBy).forEach(extended::add);
        if (gang.job.hasReplicaOf() && victims.kindOf(gang) != Victim.Kind.SPARE) {
            stoppedReplicas.add(gang.job);
        }
        gang.take(victims.of(gang));
        candidates.values().forEach(all -> victims.of(gang).forEach(all::remove));
    }
}

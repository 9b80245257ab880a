package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.GroupSize;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.task.DataSets;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Placement;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.DataSetNodes;
import io.surestate.scheduler.cluster.claim.GrowthParts;
import io.surestate.scheduler.cluster.claim.GuaranteedQuota;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.preemption.PreemptionRights.Extent;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.NodeSignals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides by which right one claimant preempts. A job within a guarantee reclaims from borrowers, and takes its own tenant's jobs only if
 * that does not help. Growth has no right but the guarantee. Single use.
 */
final class ClaimSearch {
    private static final long COPY_MILLIS = 600_000;

    private final UsageTracker tracker;
    private final OpenNodes open;
    private final Claimant claimant;
    private final Quantities least;
    private final TenantUsage usage;
    private final boolean byClass;
    private final boolean byPriority;
    private final List<Integer> levelsWithRoom;
    private Map<String, Integer> shortfalls = Collections.emptyMap();
    private int searches;

    /** @param least is what the claimant takes at least */
    ClaimSearch(OpenNodes open, Claimant claimant, Quantities least, TenantUsage usage) {
        Job job = claimant.job();
        this.tracker = open.tracker();
        this.open = open;
        this.claimant = claimant;
        this.least = least;
        this.usage = usage;
        boolean grows = claimant.kind() == Claimant.Kind.GROWTH;

        this.byClass = !grows && tracker.rules().preempts(job);
        this.byPriority = !grows && PreemptionRights.preemptsByPriority(tracker, job);
        this.levelsWithRoom = new GuaranteedQuota(tracker, usage).levelsWithRoom(job, least);
    }

    /** Returns whether the claimant has any right to preempt. */
    boolean hasRights() {
        return byClass || byPriority || !levelsWithRoom.isEmpty();
    }

    /** Returns what {@link VictimSearch#shortfalls} has found. */
    Map<String, Integer> shortfalls() {
        return shortfalls;
    }

    /** Counts the searches for nodes that it has run. */
    int searches() {
        return searches;
    }

    Optional<Preemption> find(PreemptionPlan plan) {
        for (int level : plan.reclaimingLevels(claimant, levelsWithRoom)) {
            Optional<Preemption> reclaimed = find(plan, level, Extent.BORROWERS);
            if (reclaimed.isPresent()) {
                return byClass && !reclaimed.get().victims().gangs().isEmpty()
                        ? byAnyRight(plan, Extent.OTHER_TENANTS, reclaimed)
                        : reclaimed;
            }
        }
        return byClass || byPriority ? byAnyRight(plan, Extent.ALL, Optional.empty()) : Optional.empty();
    }

    /** Returns a place for which nobody needs to stop, and so no right is needed. */
    Optional<Preemption> withoutVictims(PreemptionPlan plan) {
        return find(plan, rights(0, Extent.BORROWERS), List.of());
    }

    /**
     * Returns a preemption on the nodes that have the claimant's data sets, if there is one that is as close and as mild. It may do as
     * much more harm as the copy would, for which the claimant is taken to idle {@link #COPY_MILLIS}.
     */
    Preemption nearData(PreemptionPlan plan, Preemption found, NodeSignals signals) {
        if (claimant.kind() != Claimant.Kind.START
                || !claimant.gang().isRigid()
                || found.victims().gangs().isEmpty()) {
            return found;
        }
        Set<String> holders = DataSetNodes.of(
                tracker.state(),
                signals,
                DataSets.idsOf(claimant.job()),
                claimant.gang().avoided().disfavored());
        if (holders.isEmpty()
                || found.placement().getPlacementsList().stream().allMatch(task -> holders.contains(task.getNode()))) {
            return found;
        }
        PreemptionRights rights = found.rights();
        VictimTrials trials = new VictimTrials(
                plan, rights, open.forPreemptionBy(claimant.job(), rights.level()), claimant, Optional.of(holders));
        Optional<Preemption> near =
                new VictimSearch(plan, rights, trials).among(trials.useful(plan.candidates(rights)));
        searches += trials.searches();
        double copyHarm = QuotaMeter.size(tracker.held(found.placement()).amounts()) * COPY_MILLIS;
        return near.filter(other -> !other.victims().gangs().isEmpty() && other.isNearlyAsGoodAs(found, copyHarm))
                .orElse(found);
    }

    /** Returns the nodes that a queued job without victims could reclaim, if minimum run times are all that is in its way. */
    Optional<BackfillReservation> deferred(PreemptionPlan plan) {
        long now = open.calendar().now();
        if (claimant.kind() != Claimant.Kind.START || !plan.protectsAnyAt(now)) {
            return Optional.empty();
        }
        for (int level : levelsWithRoom) {
            PreemptionRights later =
                    new PreemptionRights(tracker, claimant.job(), level, Extent.BORROWERS, Long.MAX_VALUE);
            VictimTrials trials =
                    trials(plan, later, claimant.asking(claimant.gang().smallest(), 0));
            Set<String> nodes = new VictimSearch(plan, later, trials)
                    .anyPlacement().stream()
                            .flatMap(gang -> gang.getPlacementsList().stream())
                            .map(Placement::getNode)
                            .collect(Collectors.toCollection(TreeSet::new));
            long until = plan.protectedUntil(
                    gang -> later.candidates(gang).anyMatch(one -> VictimTrials.isOn(one, nodes::contains)));
            if (until > now) {
                return Optional.of(new BackfillReservation(
                        claimant.job(), new Reserved(nodes, Set.of()), OptionalLong.of(until), false, true));
            }
        }
        return Optional.empty();
    }

    /** Searches with ever wider rights, and returns the best choice. */
    private Optional<Preemption> byAnyRight(PreemptionPlan plan, Extent extent, Optional<Preemption> reclaimed) {
        Optional<Preemption> borrowing = find(plan, 0, extent);
        if (borrowing.filter(found -> found.victims().gangs().isEmpty()).isPresent()) {
            // It fits once other tasks have stopped, and then starts in its turn.
            return reclaimed;
        }
        List<Preemption> choices =
                Stream.concat(reclaimed.stream(), borrowing.stream()).collect(Collectors.toCollection(ArrayList::new));
        List<TenantTree.Member> ancestry = tracker.rules().isPreemptible(claimant.job())
                ? List.of()
                : tracker.tree().ancestry(claimant.job().getTenant());
        for (int level = 1; level <= ancestry.size(); level++) {
            TenantTree.Member member = ancestry.get(level - 1);
            if (!member.guaranteed().isEmpty() && (choices.isEmpty() || !isBeyond(member))) {
                find(plan, level, extent).ifPresent(wider -> {
                    choices.removeIf(narrower -> supersedes(plan, wider, narrower));
                    choices.add(wider);
                });
            }
        }
        return choices.stream()
                .reduce(Preemption::orBetter)
                .map(best -> borrowing
                        .flatMap(cheaper -> withoutSpared(plan, cheaper, best))
                        .map(best::orBetter)
                        .orElse(best));
    }

    /** A cheaper choice has lost for the priority of some victims. Its rights may still offer others that cost less than the best. */
    private Optional<Preemption> withoutSpared(PreemptionPlan plan, Preemption cheaper, Preemption best) {
        if (cheaper.victims().harm() >= best.victims().harm()) {
            return Optional.empty();
        }
        List<Victim> others = new ArrayList<>(plan.candidates(cheaper.rights()));
        boolean spared = others.removeIf(one -> cheaper.victims().gangs().contains(one.gang)
                && !best.victims().gangs().contains(one.gang)
                && !plan.hasLowestPriority(one.gang));
        return spared ? find(plan, cheaper.rights(), others) : Optional.empty();
    }

    /** Returns whether the search with wider rights had the other's victims to choose, and may have spared them for their priority. */
    private boolean supersedes(PreemptionPlan plan, Preemption wider, Preemption narrower) {
        List<Placement> tasks = narrower.placement().getPlacementsList();
        return wider.isLike(narrower)
                && wider.rights().level() >= narrower.rights().level()
                && !narrower.victims().gangs().stream().allMatch(plan::hasLowestPriority)
                && wider.rights()
                                .covered(
                                        tasks,
                                        trials(plan, wider.rights(), claimant)
                                                .usageWithout(narrower.victims().all()))
                        == tasks.size();
    }

    /** Such a tenant would have to stop more than the job needs in order to have it within the guarantee. */
    private boolean isBeyond(TenantTree.Member member) {
        return least.resources().stream()
                .anyMatch(resource -> usage.total(member.name()).clamped(resource)
                        > member.guaranteed().getOrDefault(resource, Long.MAX_VALUE));
    }

    private Optional<Preemption> find(PreemptionPlan plan, int level, Extent extent) {
        PreemptionRights rights = rights(level, extent);
        return find(plan, rights, plan.candidates(rights));
    }

    private Optional<Preemption> find(PreemptionPlan plan, PreemptionRights rights, List<Victim> allowed) {
        VictimTrials trials = trials(plan, rights, claimant);
        List<Victim> candidates = trials.useful(allowed);
        Optional<Preemption> found = GrowthParts.of(claimant)
                .flatMap(request -> sizes(plan, rights, trials, request, candidates).stream())
                .flatMap(size -> {
                    trials.ask(size);
                    VictimSearch search = new VictimSearch(plan, rights, trials);
                    Optional<Preemption> victims = search.among(candidates);
                    shortfalls = shortfalls.isEmpty() ? search.shortfalls() : shortfalls;
                    return victims.stream();
                })
                .findFirst();
        searches += trials.searches();
        // A claimant that fits on other devices, once the tasks there have stopped, borrows those.
        return found.filter(some -> some.victims().gangs().isEmpty()
                || !rights.needsDeviceClass()
                || trials(plan, rights(0, rights.extent()), trials.claimant())
                        .fits(List.of())
                        .isEmpty());
    }

    private PreemptionRights rights(int level, Extent extent) {
        return new PreemptionRights(
                tracker, claimant.job(), level, extent, open.calendar().now());
    }

    private VictimTrials trials(PreemptionPlan plan, PreemptionRights rights, Claimant request) {
        return new VictimTrials(plan, rights, open.forPreemptionBy(claimant.job(), rights.level()), request);
    }

    /** Returns the requests to try: all that the guarantee covers, and then the least that the claimant can use. */
    private List<Claimant> sizes(
            PreemptionPlan plan,
            PreemptionRights rights,
            VictimTrials trials,
            Claimant request,
            List<Victim> candidates) {
        boolean starts = claimant.kind() == Claimant.Kind.START;
        if (claimant.kind() == Claimant.Kind.RESTART
                || (starts && claimant.gang().isRigid())) {
            return List.of(claimant);
        }
        Claimant smallest = claimant.asking(claimant.gang().smallest(), 0);
        if (starts && rights.extent() != Extent.BORROWERS) {
            return List.of(smallest);
        }
        trials.ask(request);
        TenantUsage without = trials.usageWithout(candidates);
        Optional<GangPlacement> most = trials.place(plan.withAll, candidates, without);
        Optional<Claimant> covered =
                most.flatMap(gang -> ReclaimedSize.of(request, gang, tasks -> rights.covered(tasks, without)));
        Optional<Claimant> fallback = starts
                ? Optional.of(smallest)
                : most.flatMap(gang -> ReclaimedSize.of(
                        request, gang, tasks -> Math.min(firstPart(tasks), rights.covered(tasks, without))));
        return Stream.concat(covered.stream(), fallback.stream()).distinct().toList();
    }

    /** Counts those of the tasks that belong to the same slice as the first. A spare, and a task without a slice, join alone. */
    private int firstPart(List<Placement> tasks) {
        return claimant.job().getSpec().getGroupsList().stream()
                .filter(group ->
                        !tasks.isEmpty() && group.getName().equals(tasks.get(0).getGroup()))
                .mapToInt(group -> {
                    int first = tasks.get(0).getIndex();
                    int size = GroupSize.isSpare(group, first)
                            ? 1
                            : Math.max(1, group.getTopology().getSliceTasks());
                    return (int) tasks.stream()
                            .filter(task ->
                                    task.getGroup().equals(group.getName()) && task.getIndex() / size == first / size)
                            .count();
                })
                .sum();
    }
}

package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.usage.QuotaPlacer;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.FutureViews;
import io.surestate.statemachine.state.ConsumableTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tries whether one claimant fits once some victims have ended, and remembers the answers. Single use. */
final class VictimTrials {
    private final PreemptionPlan plan;
    private final UsageTracker tracker;
    private final PreemptionRights rights;
    private final OpenNodes open;
    private final NodeScope scope;
    private final Predicate<String> usable;
    private final BitSet positions;
    private final Map<Set<Victim>, Optional<GangPlacement>> answers = new LinkedHashMap<>();
    private Claimant claimant;
    private PendingGang missing;
    private int searches;

    VictimTrials(PreemptionPlan plan, PreemptionRights rights, OpenNodes open, Claimant claimant) {
        this(plan, rights, open, claimant, Optional.empty());
    }

    /** @param only names the nodes to which the claimant is to keep */
    VictimTrials(
            PreemptionPlan plan,
            PreemptionRights rights,
            OpenNodes open,
            Claimant claimant,
            Optional<Set<String>> only) {
        this.plan = plan;
        this.tracker = plan.tracker;
        this.rights = rights;
        this.open = open;
        NodeScope permitted = rights.onGuaranteedDevices(open.scope(claimant));
        Predicate<String> suitable = open.usable(claimant);
        this.scope = only.map(permitted::within).orElse(permitted);
        this.usable = only.map(nodes -> suitable.and(nodes::contains)).orElse(suitable);
        this.positions = plan.views.positionsOf(usable);
        this.claimant = claimant;
        this.missing = claimant.missing();
    }

    Claimant claimant() {
        return claimant;
    }

    /** Makes the following trials with another request of the same job. */
    void ask(Claimant other) {
        claimant = other;
        missing = other.missing();
        answers.clear();
    }

    /** Counts the searches that it has run. A trial that the sums of the free resources decide needs none. */
    int searches() {
        return searches;
    }

    /** Returns what is free on the nodes that the claimant can use. */
    Stream<FutureViews.Free> free() {
        return plan.views.free().filter(node -> usable.test(node.node()));
    }

    /** Returns those of the victims that are on its nodes, or hold something else that it may need. */
    List<Victim> useful(List<Victim> victims) {
        return positions.cardinality() == plan.views.size()
                ? victims
                : victims.stream()
                        .filter(one -> isOn(one, usable) || helpsFromAnyNode(one))
                        .toList();
    }

    static boolean isOn(Victim victim, Predicate<String> nodes) {
        return victim.held.nodes().stream().anyMatch(nodes);
    }

    /** Returns whether the victim's end frees a quota, a class limit or a cluster-wide resource. */
    boolean helpsFromAnyNode(Victim victim) {
        return isRelated(victim) || sharesLimit(victim) || victim.get().stream().anyMatch(ConsumableTable::in);
    }

    /** Counts how many of the first victims must end before the sums could hold the claimant, or one more than there are. */
    int fewest(List<Victim> victims) {
        return plan.views.fewestEnds(missing, victims, positions);
    }

    /** Returns the positions of the victims without whose end the sums could not hold the claimant. */
    BitSet needed(List<Victim> victims) {
        return plan.views.neededEnds(missing, victims, positions);
    }

    /** Returns the placement that the claimant gets without these victims, if it gets all that it needs at its level. */
    Optional<GangPlacement> fits(List<Victim> victims) {
        if (fewest(victims) > victims.size()) {
            return Optional.empty();
        }
        return answers.computeIfAbsent(new LinkedHashSet<>(victims), first -> search(plan.withSome, victims));
    }

    /** Answers the same for nearly all candidates. */
    Optional<GangPlacement> fitsWithoutAll(List<Victim> victims) {
        return answers.computeIfAbsent(new LinkedHashSet<>(victims), first -> search(plan.withAll, victims));
    }

    private Optional<GangPlacement> search(DefaultScheduler scheduler, List<Victim> victims) {
        TenantUsage usage = usageWithout(victims);
        int places = claimant.places();
        return place(scheduler, victims, usage)
                .filter(gang -> gang.getPlacementsCount() >= places)
                .map(gang -> places == 0 || gang.getPlacementsCount() == places
                        ? gang
                        : gang.toBuilder()
                                .clearPlacements()
                                .addAllPlacements(gang.getPlacementsList().subList(0, places))
                                .build())
                .filter(gang -> rights.covered(gang.getPlacementsList(), usage) == gang.getPlacementsCount());
    }

    /** Returns all that the claimant could get without these victims, whatever its level. */
    Optional<GangPlacement> place(DefaultScheduler scheduler, List<Victim> victims, TenantUsage usage) {
        searches++;
        List<Allocation> ended = new ArrayList<>();
        victims.forEach(victim -> ended.addAll(victim.get()));
        scheduler.show(plan.views.after(ended));
        return new QuotaPlacer(scheduler, tracker)
                .place(claimant.gang(), claimant.accounts(), open.withReservedQuota(claimant, usage), scope)
                .placement();
    }

    /** Returns the usage without the victims, as far as it has a part in the claimant's quotas and guarantees. */
    TenantUsage usageWithout(List<Victim> victims) {
        TenantUsage usage = plan.usage.overlay();
        for (Victim victim : victims) {
            if (sharesLimit(victim)) {
                usage.add(
                        tracker.rules().accounts(victim.gang.job),
                        victim.held,
                        -1,
                        victim.kind() == Victim.Kind.WHOLE ? -1 : 0);
            } else if (isRelated(victim)) {
                usage.add(victim.gang.job.getTenant(), victim.held.amounts().times(-1));
            }
        }
        return usage;
    }

    private boolean isRelated(Victim victim) {
        return tracker.tree()
                .path(victim.gang.job.getTenant())
                .get(0)
                .equals(tracker.tree().path(claimant.job().getTenant()).get(0));
    }

    private boolean sharesLimit(Victim victim) {
        return !claimant.accounts().limits().isEmpty()
                && !Collections.disjoint(
                        claimant.accounts().limits(),
                        tracker.rules().accounts(victim.gang.job).limits());
    }
}

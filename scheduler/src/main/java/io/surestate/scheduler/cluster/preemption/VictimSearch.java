package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.GangPlacement;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.statemachine.state.query.DisruptionBudgets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the victims that make room for one claimant with the least harm. It starts from the {@link VictimOrders}, and then branches: any
 * other set lacks a victim of the one that it has. On a small cluster that is exhaustive, and on a large one it stops early. Single use.
 */
final class VictimSearch {
    private static final int BRANCHES_MAX = 128;

    /** So many sets of lower priority are tried in place of one gang, since the first ones may not be allowed. */
    private static final int REPLACEMENTS_MAX = 8;

    /** A branch costs time in proportion to the nodes. */
    private static final int NODE_VISITS_MAX = 4_096;

    private final PreemptionPlan plan;
    private final PreemptionRights rights;
    private final VictimTrials trials;
    private final MinimalVictims minimal;
    private List<Victim> candidates = List.of();
    private Victim.Kind worst = Victim.Kind.SPARE;
    private Optional<VictimSet> best = Optional.empty();
    private Map<String, Integer> shortfalls = Collections.emptyMap();
    private boolean overridesMinReady;
    private int branchesLeft;

    VictimSearch(PreemptionPlan plan, PreemptionRights rights, VictimTrials trials) {
        this.plan = plan;
        this.rights = rights;
        this.trials = trials;
        this.minimal = new MinimalVictims(trials);
    }

    /** Returns, for each service, the replicas that would have made room but for its {@code minReady}. */
    Map<String, Integer> shortfalls() {
        return shortfalls;
    }

    /** @param all the candidates, in the order of {@link VictimOrders#byHarm} */
    Optional<Preemption> among(List<Victim> all) {
        if (trials.fewest(all) > all.size()) {
            return Optional.empty();
        }
        if (trials.fits(List.of()).isPresent()) {
            best = Optional.of(new VictimSet(List.of()));
        } else {
            Claimant claimant = trials.claimant();
            List<Integer> domainLimits = domainLimits(all);
            search(all, claimant, domainLimits);
            if (best.isEmpty() && !shortfalls.isEmpty() && rights.overridesMinReady()) {
                overridesMinReady = true;
                search(all, claimant, domainLimits);
            }
        }
        return best.map(victims -> new Preemption(
                rights,
                victims,
                trials.fits(victims.all()).orElseThrow(),
                trials.claimant().gang().domainsMax()));
    }

    /** Returns a placement that the claimant could get by any victims. It chooses among them only if it may not take them all. */
    Optional<GangPlacement> anyPlacement() {
        List<Victim> all = plan.candidates(rights);
        Optional<GangPlacement> withoutAll = trials.fitsWithoutAll(all);
        return withoutAll.isEmpty() || rights.allows(new VictimSet(all), trials.usageWithout(all))
                ? withoutAll
                : among(all).map(Preemption::placement);
    }

    /**
     * Returns the limits on its domains to try. A gang that starts gets as few as it would with all candidates gone, and more only if it
     * may not take enough of those together. There are none if it does not fit at all.
     */
    private List<Integer> domainLimits(List<Victim> all) {
        Claimant claimant = trials.claimant();
        int accepted = claimant.gang().domainsMax();
        if (claimant.kind() != Claimant.Kind.START
                || GroupSize.places(claimant.job().getSpec()) == 1) {
            return List.of(accepted);
        }
        if (trials.fitsWithoutAll(all).isEmpty()) {
            return List.of();
        }
        int fewest = plan.withAll.lastDomains();
        return Stream.of(fewest, fewest + 1, accepted)
                .filter(domains -> domains == accepted || (fewest > 0 && (accepted == 0 || domains < accepted)))
                .distinct()
                .toList();
    }

    private void search(List<Victim> all, Claimant claimant, List<Integer> domainLimits) {
        for (int domains : domainLimits) {
            if (best.isEmpty()) {
                trials.ask(claimant.asking(claimant.gang().withDomainsMax(domains), claimant.places()));
                Stream.of(Victim.Kind.values()).forEach(kind -> search(all, kind));
            }
        }
    }

    /** Searches among the candidates of at most this kind, unless milder ones have sufficed. */
    private void search(List<Victim> all, Victim.Kind kind) {
        if (best.isEmpty()
                && (kind == Victim.Kind.WHOLE
                        || (plan.hasAny(kind) && all.stream().anyMatch(one -> one.kind() == kind)))) {
            worst = kind;
            candidates = kind == Victim.Kind.WHOLE
                    ? all
                    : all.stream()
                            .filter(one -> one.kind().compareTo(kind) <= 0)
                            .toList();
            search();
        }
    }

    private void search() {
        Optional<List<Victim>> first = minimal.among(List.of(), candidates);
        if (first.isEmpty()) {
            return;
        }
        consider(first.get());
        List<Victim> cheaper = cheaper(List.of(), candidates);
        if (trials.fewest(cheaper) > cheaper.size()
                || best.filter(set -> set.harm() == 0).isPresent()) {
            return;
        }
        VictimOrders orders = new VictimOrders(
                cheaper,
                trials.free(),
                plan.tracker.meter(),
                trials.claimant().missing().variants().get(0));
        Stream.of(orders.byNode(), orders.byDomain())
                .distinct()
                .forEach(order -> minimal.among(List.of(), order).ifPresent(this::consider));
        branchesLeft = Math.min(BRANCHES_MAX, NODE_VISITS_MAX / Math.max(1, plan.views.size()));
        branch(List.of(), orders.byNode());
    }

    /** Looks at the sets that have all the given victims, and otherwise only allowed ones. */
    private void branch(List<Victim> given, List<Victim> allowed) {
        if (branchesLeft-- <= 0) {
            return;
        }
        List<Victim> others = cheaper(given, allowed);
        Optional<List<Victim>> found = minimal.among(given, others);
        if (found.isEmpty()) {
            return;
        }
        consider(
                given.isEmpty()
                        ? found.get()
                        : minimal.among(List.of(), MinimalVictims.joined(given, found.get()))
                                .orElse(found.get()));
        List<Victim> kept = new ArrayList<>(given);
        for (Victim victim : found.get().stream()
                .sorted(Comparator.comparingDouble(one -> -one.harm()))
                .toList()) {
            others.remove(victim);
            branch(List.copyOf(kept), others);
            kept.add(victim);
            VictimSet set = new VictimSet(kept);
            if (branchesLeft <= 0 || set.kind().compareTo(worst) > 0 || !improves(set.harm())) {
                break;
            }
        }
    }

    /** Returns the allowed victims that could be part of a better set, together with the given ones. */
    private List<Victim> cheaper(List<Victim> given, List<Victim> allowed) {
        VictimSet set = new VictimSet(given);
        double limit = best.map(VictimSet::harm).orElse(Double.POSITIVE_INFINITY);
        List<Victim> cheaper = new ArrayList<>();
        for (Victim one : allowed) {
            boolean counted = !given.isEmpty() && set.gangs().contains(one.gang);
            if (set.harm() + (counted ? 0 : one.leastHarm()) < limit) {
                cheaper.add(one);
            }
        }
        return cheaper;
    }

    private boolean improves(double harm) {
        return best.isEmpty() || harm < best.get().harm();
    }

    private void consider(List<Victim> found) {
        VictimSet set = minimal.completed(found);
        if (isAllowed(set)) {
            VictimSet lowest = withLowestPriorities(set);
            best = improves(lowest.harm()) ? Optional.of(lowest) : best;
        }
    }

    private boolean isAllowed(VictimSet set) {
        if (set.kind().compareTo(worst) > 0
                || trials.fits(set.all()).isEmpty()
                || !rights.allows(set, trials.usageWithout(set.all()))) {
            return false;
        }
        DisruptionBudgets budgets = plan.budgets();
        set.gangs().stream()
                .filter(gang -> set.kindOf(gang) != Victim.Kind.SPARE)
                .filter(gang -> !(overridesMinReady && rights.overridesMinReady(gang)))
                .forEach(gang -> budgets.take(gang.job));
        shortfalls = shortfalls.isEmpty() ? new TreeMap<>(budgets.shortfalls()) : shortfalls;
        return budgets.shortfalls().isEmpty();
    }

    /** Replaces each gang by jobs of its tenant with a lower priority, as long as those make room too. */
    private VictimSet withLowestPriorities(VictimSet found) {
        if (found.gangs().stream().allMatch(plan::hasLowestPriority)) {
            return found;
        }
        VictimSet set = found;
        Deque<RunningGang> unchecked = new ArrayDeque<>(found.gangs());
        Map<String, Integer> lowest = new LinkedHashMap<>();
        candidates.forEach(one -> lowest.merge(one.gang.job.getTenant(), one.gang.priority, Math::min));
        int searchesMax = trials.searches() + BRANCHES_MAX;
        while (!unchecked.isEmpty() && trials.searches() < searchesMax) {
            RunningGang gang = unchecked.remove();
            if (set.gangs().contains(gang)
                    && set.kindOf(gang) == worst
                    && gang.priority > lowest.getOrDefault(gang.job.getTenant(), gang.priority)) {
                Optional<VictimSet> replaced = replaced(set, gang);
                if (replaced.isPresent()) {
                    set = replaced.get();
                    unchecked = new ArrayDeque<>(set.gangs());
                }
            }
        }
        return set;
    }

    private Optional<VictimSet> replaced(VictimSet set, RunningGang gang) {
        List<Victim> others =
                set.all().stream().filter(one -> !one.gang.equals(gang)).toList();
        Set<Victim> chosen = new LinkedHashSet<>(others);
        List<Victim> lower = candidates.stream()
                .filter(one -> one.gang.priority < gang.priority
                        && one.gang.job.getTenant().equals(gang.job.getTenant())
                        && !chosen.contains(one))
                .sorted(Comparator.comparingInt(one -> one.gang.priority))
                .collect(Collectors.toCollection(ArrayList::new));
        for (int tried = 0; tried < REPLACEMENTS_MAX; tried++) {
            List<Victim> added = minimal.among(others, lower).orElse(List.of());
            Optional<VictimSet> found = minimal.among(List.of(), MinimalVictims.joined(added, others))
                    .map(minimal::completed);
            if (added.isEmpty() || found.filter(this::isAllowed).isPresent()) {
                return found.filter(this::isAllowed);
            }
            lower.remove(added.getLast());
        }
        return Optional.empty();
    }
}

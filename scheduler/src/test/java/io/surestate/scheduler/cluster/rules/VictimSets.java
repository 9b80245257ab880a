package io.surestate.scheduler.cluster.rules;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Searches all sets of victims that make room for one taker. */
final class VictimSets {
    private final Trial trial;
    private final Protection protection;
    private final long now;
    /** Holds what may be taken by itself, the cheapest first. */
    final List<Victim> candidates;

    private Optional<List<Victim>> best = Optional.empty();

    /** @param gangs selects the gangs that can be stopped */
    VictimSets(Trial trial, Protection protection, Predicate<Gang> gangs) {
        this.trial = trial;
        this.protection = protection;
        this.now = trial.model.now;
        this.candidates = trial.model.gangs.stream()
                .filter(gang -> !gang.held().isEmpty()
                        && !gang.uid().equals(trial.taker.gang().uid()))
                .filter(gangs)
                .flatMap(gang -> Victim.of(gang).stream())
                .filter(victim -> protection.level(List.of(victim)) != Protection.NEVER)
                .sorted(Comparator.comparing(victim -> Victim.cost(List.of(victim), now)))
                .toList();
    }

    /** Returns whether the victims may be taken and make room. */
    boolean suffice(List<Victim> victims) {
        int level = protection.level(victims);
        return level != Protection.NEVER && trial.find(victims, level).isPresent();
    }

    /** Returns the lowest level at which the taker may take these victims, and use the nodes that they leave. */
    int level(List<Victim> victims) {
        return trial.lowestLevel(victims, protection.level(victims));
    }

    boolean needMixOfModels(List<Victim> victims) {
        return trial.needsMixOfModels(victims);
    }

    /** Adds to these victims all that may be taken with them at the same level. */
    List<Victim> withAllPermitted(List<Victim> victims) {
        List<Victim> all = victims;
        for (Victim victim : candidates) {
            List<Victim> more = joined(all, List.of(victim));
            all = !all.contains(victim) && protection.level(more) <= protection.level(victims) ? more : all;
        }
        return all;
    }

    /** Returns whether the taker could miss the room that these victims make. */
    boolean haveDeadEnd(List<Victim> victims) {
        return trial.hasDeadEnd(victims, protection.level(victims));
    }

    Optional<List<Victim>> any() {
        return completed(List.of(), candidates);
    }

    private Optional<List<Victim>> completed(List<Victim> chosen, List<Victim> rest) {
        if (suffice(chosen)) {
            return Optional.of(chosen);
        }
        Optional<List<Victim>> found = Optional.empty();
        for (int i = 0; found.isEmpty() && i < rest.size() && maySuffice(chosen, rest.subList(i, rest.size())); i++) {
            found = completed(joined(chosen, List.of(rest.get(i))), rest.subList(i + 1, rest.size()));
        }
        return found;
    }

    /** Further victims need at least the level of the chosen ones, and of the one among them that needs least. */
    private boolean maySuffice(List<Victim> chosen, List<Victim> rest) {
        int level = protection.level(chosen);
        for (int at = level; at <= trial.model.policy.deepestLevel(trial.taker.gang()); at++) {
            int most = at;
            List<Victim> permitted = rest.stream()
                    .filter(victim -> protection.level(List.of(victim)) <= most)
                    .toList();
            if (trial.find(joined(chosen, permitted), at).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** Returns these victims without one that is superfluous. */
    Optional<List<Victim>> withFewer(List<Victim> victims) {
        return victims.stream()
                .map(victim -> without(victims, victim))
                .filter(this::suffice)
                .findFirst();
    }

    /** Returns a set in which jobs of the same tenant with a lower priority take the place of one of the gangs that lose most. */
    Optional<List<Victim>> withLowerPriority(List<Victim> victims) {
        return victims.stream()
                .flatMap(victim -> {
                    List<Victim> lower = lowerThan(victim, victims);
                    List<Victim> others = victims.stream()
                            .filter(one ->
                                    !one.gang().uid().equals(victim.gang().uid()))
                            .toList();
                    return lower.isEmpty()
                            ? Stream.empty()
                            : completed(others, lower).or(() -> completed(List.of(), joined(lower, others))).stream();
                })
                .findFirst();
    }

    /** Returns the candidates that could take a victim's place: those of its tenant with a lower priority that are not chosen yet. */
    List<Victim> lowerThan(Victim victim, List<Victim> chosen) {
        Policy policy = trial.model.policy;
        Set<String> taken = Victim.ids(chosen);
        Victim.Kind worst = Victim.cost(chosen, now).kind();
        return candidates.stream()
                .filter(other -> victim.kind() == worst && other.kind().compareTo(worst) <= 0)
                .filter(other -> other.gang().tenant().equals(victim.gang().tenant())
                        && policy.priority(other.gang()) < policy.priority(victim.gang())
                        && other.held().stream().anyMatch(held -> !taken.contains(held.id())))
                .toList();
    }

    /** Returns the admissible set of the least cost. */
    Optional<List<Victim>> cheapest() {
        best = Optional.empty();
        improve(List.of(), candidates);
        return best;
    }

    private void improve(List<Victim> chosen, List<Victim> rest) {
        if (best.isPresent() && Victim.cost(chosen, now).compareTo(Victim.cost(best.get(), now)) >= 0) {
            return;
        }
        if (suffice(chosen)) {
            if (withFewer(chosen).isEmpty() && withLowerPriority(chosen).isEmpty()) {
                best = Optional.of(chosen);
            }
            return;
        }
        for (int i = 0; i < rest.size() && maySuffice(chosen, rest.subList(i, rest.size())); i++) {
            improve(joined(chosen, List.of(rest.get(i))), rest.subList(i + 1, rest.size()));
        }
    }

    private static List<Victim> joined(List<Victim> some, List<Victim> others) {
        List<Victim> all = new ArrayList<>(some);
        all.addAll(others);
        return all;
    }

    private static List<Victim> without(List<Victim> victims, Victim spared) {
        List<Victim> rest = new ArrayList<>(victims);
        rest.remove(spared);
        return rest;
    }
}

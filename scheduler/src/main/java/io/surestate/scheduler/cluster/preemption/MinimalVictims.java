package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Placement;
import io.surestate.scheduler.gang.Bisection;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds sets of victims that make room for one claimant, and of which none is superfluous. */
record MinimalVictims(VictimTrials trials) {
    /** At most this many searches try to spare single victims of one set. */
    private static final int SPARING_SEARCHES_MAX = 64;

    /**
     * Returns the victims that are needed besides the given ones. It takes the first candidates that suffice, and spares the last ones
     * that it can.
     */
    Optional<List<Victim>> among(List<Victim> given, List<Victim> candidates) {
        List<Victim> all = joined(given, candidates);
        OptionalInt needed = Bisection.first(
                Math.max(given.size(), trials.fewest(all)),
                all.size() + 1,
                count -> trials.fits(all.subList(0, count)).isPresent());
        return needed.isEmpty()
                ? Optional.empty()
                : Optional.of(spare(given, List.copyOf(all.subList(given.size(), needed.getAsInt()))));
    }

    static List<Victim> joined(List<Victim> first, List<Victim> others) {
        return first.isEmpty()
                ? others
                : Stream.concat(first.stream(), others.stream()).toList();
    }

    /** Drops the victims that are not needed: first those on other nodes, then single ones from the end. */
    private List<Victim> spare(List<Victim> given, List<Victim> found) {
        List<Placement> tasks = trials.fits(joined(given, found)).orElseThrow().getPlacementsList();
        Set<String> nodes = tasks.stream().map(Placement::getNode).collect(Collectors.toCollection(TreeSet::new));
        Predicate<Victim> onNodes = victim -> VictimTrials.isOn(victim, nodes::contains);
        List<Victim> best = only(given, found, onNodes)
                .or(() -> only(given, found, onNodes.or(trials::helpsFromAnyNode)))
                .orElse(found);
        if (best.size() > SPARING_SEARCHES_MAX) {
            // A large elastic gang has too many parts to try each.
            Set<String> taken = trials.fits(joined(given, best)).orElseThrow().getPlacementsList().stream()
                    .flatMap(task -> devices(task.getNode(), task.getClaim()))
                    .collect(Collectors.toCollection(TreeSet::new));
            best = only(
                            given,
                            best,
                            victim -> victim.get().stream()
                                    .flatMap(one -> devices(one.getNode(), one.getClaim()))
                                    .anyMatch(taken::contains))
                    .orElse(best);
        }
        int searchesMax = trials.searches() + SPARING_SEARCHES_MAX;
        BitSet needed = trials.needed(joined(given, best));
        for (int at = best.size() - 1; at >= 0 && trials.searches() < searchesMax; at--) {
            if (!needed.get(given.size() + at)) {
                List<Victim> fewer = new ArrayList<>(best);
                fewer.remove(at);
                if (trials.fits(joined(given, fewer)).isPresent()) {
                    best = fewer;
                    needed = trials.needed(joined(given, best));
                }
            }
        }
        return best;
    }

    private Optional<List<Victim>> only(List<Victim> given, List<Victim> found, Predicate<Victim> kept) {
        return Optional.of(found.stream().filter(kept).toList())
                .filter(fewer -> trials.fits(joined(given, fewer)).isPresent());
    }

    private static Stream<String> devices(String node, Claim claim) {
        return claim.getDevicesList().stream().map(device -> node + "/" + device.getOrdinal());
    }

    /** Adds what must end with these victims. A gang that has to stop whole frees more than its chosen parts, which may spare others. */
    VictimSet completed(List<Victim> minimal) {
        VictimSet set = new VictimSet(minimal);
        if (set.all().size() == minimal.size()) {
            return set;
        }
        List<List<Victim>> units = new ArrayList<>();
        for (RunningGang gang : set.gangs()) {
            if (set.kindOf(gang) == Victim.Kind.WHOLE) {
                units.add(set.of(gang));
            } else {
                set.of(gang).forEach(one -> units.add(List.of(one)));
            }
        }
        units.sort(Comparator.comparingDouble(unit -> -new VictimSet(unit).harm()));
        int searchesMax = trials.searches() + SPARING_SEARCHES_MAX;
        for (int at = 0; at < units.size() && trials.searches() < searchesMax; at++) {
            Set<Victim> spared = new LinkedHashSet<>(units.get(at));
            VictimSet fewer = new VictimSet(
                    set.all().stream().filter(one -> !spared.contains(one)).toList());
            set = trials.fits(fewer.all()).isPresent() ? fewer : set;
        }
        return set;
    }
}

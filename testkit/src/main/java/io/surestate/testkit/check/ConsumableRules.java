package io.surestate.testkit.check;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Countable;
import io.surestate.statemachine.state.Change;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Checks that cluster-wide resources are never allocated or nominated beyond their total. Not thread-safe. */
final class ConsumableRules {
    private final TreeMap<String, Allocation> takers = new TreeMap<>();
    private final TreeMap<String, Long> totals = new TreeMap<>();
    /** The highest total of each within the entry: a plan may precede the command that lowers it. */
    private final TreeMap<String, Long> greatest = new TreeMap<>();

    private final Set<String> given = new TreeSet<>();
    private final Set<String> promised = new TreeSet<>();

    void follow(Change change) {
        if (change instanceof Change.MetaPut put) {
            totals.clear();
            put.meta()
                    .getCountablesList()
                    .forEach(consumable -> totals.put(consumable.getName(), consumable.getAmount()));
            totals.forEach((name, total) -> greatest.merge(name, total, Math::max));
        } else if (change instanceof Change.AllocationPut put) {
            List<Countable> taken = put.allocation().getClaim().getClusterCountablesList();
            if (!taken.isEmpty() && takers.put(put.allocation().getId(), put.allocation()) == null) {
                boolean nominated = put.allocation().getState() == AllocationState.ALLOCATION_STATE_NOMINATED;
                taken.forEach(consumable -> (nominated ? promised : given).add(consumable.getName()));
            }
        } else if (change instanceof Change.AllocationRemoved removed) {
            takers.remove(removed.allocation().getId());
        }
    }

    /** The resources over-allocated by the last entry. */
    Optional<String> tooMuch() {
        Optional<String> found = Stream.concat(
                        given.stream().filter(name -> taken(name) > greatest.getOrDefault(name, 0L)),
                        promised.stream().filter(name -> staying(name) > greatest.getOrDefault(name, 0L)))
                .findFirst()
                .map(name -> "gives or promises more than " + greatest.getOrDefault(name, 0L) + " " + name);
        given.clear();
        promised.clear();
        greatest.clear();
        greatest.putAll(totals);
        return found;
    }

    private long taken(String name) {
        return Math.max(occupied(name), staying(name));
    }

    /** The usage once all releases complete and all nominations are bound. */
    private long staying(String name) {
        return sum(name, state -> state != AllocationState.ALLOCATION_STATE_RELEASING);
    }

    private long occupied(String name) {
        return sum(name, state -> state != AllocationState.ALLOCATION_STATE_NOMINATED);
    }

    private long sum(String name, Predicate<AllocationState> states) {
        return takers.values().stream()
                .filter(place -> states.test(place.getState()))
                .flatMap(place -> place.getClaim().getClusterCountablesList().stream())
                .filter(taken -> taken.getName().equals(name))
                .mapToLong(Countable::getAmount)
                .sum();
    }

    /** Whether everything that these nominations claim is there and taken by nobody. */
    boolean backs(List<Allocation> gang) {
        TreeMap<String, Long> wanted = new TreeMap<>();
        gang.forEach(place -> place.getClaim()
                .getClusterCountablesList()
                .forEach(taken -> wanted.merge(taken.getName(), taken.getAmount(), Long::sum)));
        return wanted.entrySet().stream()
                .allMatch(want -> totals.getOrDefault(want.getKey(), 0L) - occupied(want.getKey()) >= want.getValue());
    }
}

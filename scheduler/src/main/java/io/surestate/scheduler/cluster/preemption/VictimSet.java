package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.v1.Allocation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Some victims, with all that must end with them. Immutable. */
final class VictimSet {
    private final Map<RunningGang, List<Victim>> byGang = new LinkedHashMap<>();
    private final Victim.Kind kind;
    private final double harm;

    VictimSet(List<Victim> chosen) {
        chosen.forEach(one ->
                byGang.computeIfAbsent(one.gang, first -> new ArrayList<>()).add(one));
        byGang.replaceAll((gang, own) -> gang.victims.size() == 1 ? own : gang.endingWith(own));
        this.kind = byGang.keySet().stream()
                .map(this::kindOf)
                .max(Comparator.naturalOrder())
                .orElse(Victim.Kind.SPARE);
        this.harm = byGang.keySet().stream()
                .mapToDouble(gang -> gang.harm(kindOf(gang)))
                .sum();
    }

    Set<RunningGang> gangs() {
        return byGang.keySet();
    }

    List<Victim> of(RunningGang gang) {
        return byGang.getOrDefault(gang, List.of());
    }

    List<Victim> all() {
        return byGang.values().stream().flatMap(List::stream).toList();
    }

    /** Returns what happens to one of its gangs. */
    Victim.Kind kindOf(RunningGang gang) {
        return gang.kindOf(of(gang));
    }

    /** Returns the worst that happens to any of them. */
    Victim.Kind kind() {
        return kind;
    }

    /** Returns the sum of the {@link RunningGang#harm} of its gangs. */
    double harm() {
        return harm;
    }

    /** Returns the allocations that one of its gangs loses. */
    List<Allocation> evicted(RunningGang gang) {
        return gang.parts.inOrderOfEviction(
                of(gang).stream().map(one -> one.part).toList());
    }
}

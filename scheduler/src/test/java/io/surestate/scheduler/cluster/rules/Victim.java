package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.TaskGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A spare, a part of an elastic gang with the spares of its slice, or a whole gang. */
record Victim(Gang gang, Kind kind, List<Held> held) {
    /** The kinds are in the order in which they are preempted. */
    enum Kind {
        SPARE,
        PART,
        WHOLE
    }

    /** Orders sets of victims. The harm is in cores times milliseconds. */
    record Cost(Kind kind, long harm) implements Comparable<Cost> {
        @Override
        public int compareTo(Cost other) {
            return kind == other.kind ? Long.compare(harm, other.harm) : kind.compareTo(other.kind);
        }
    }

    /** Returns each way to take something from a gang. */
    static List<Victim> of(Gang gang) {
        List<Victim> victims = new ArrayList<>();
        for (TaskGroup group : gang.spec().getGroupsList()) {
            List<Held> spares = gang.spares(group);
            spares.forEach(spare -> victims.add(new Victim(gang, Kind.SPARE, List.of(spare))));
            List<List<Held>> parts = Slot.minimum(group) < group.getCount() ? gang.parts(group) : List.of();
            for (List<Held> part : parts.subList(Math.min(Slot.meetingParts(group), parts.size()), parts.size())) {
                List<Held> held = new ArrayList<>(part);
                spares.stream()
                        .filter(spare ->
                                spare.slot().part() == part.get(0).slot().part())
                        .forEach(held::add);
                victims.add(new Victim(gang, Kind.PART, held));
            }
        }
        victims.add(new Victim(gang, Kind.WHOLE, gang.held()));
        return victims;
    }

    /** Returns what a gang loses with these allocations. */
    static List<Victim> evicting(Gang gang, Set<String> ids) {
        List<Victim> all = of(gang);
        List<Victim> taken = new ArrayList<>(all.stream()
                .filter(one -> one.kind == Kind.PART
                        && one.held.stream().anyMatch(held -> !held.slot().isSpare() && ids.contains(held.id())))
                .toList());
        Set<String> ofParts = ids(taken);
        if (!leaveMinimum(gang, taken)
                || gang.tasks().stream().anyMatch(task -> ids.contains(task.id()) && !ofParts.contains(task.id()))) {
            return List.of(all.get(all.size() - 1));
        }
        all.stream()
                .filter(one -> one.kind == Kind.SPARE)
                .filter(one -> ids.contains(one.held.get(0).id())
                        && !ofParts.contains(one.held.get(0).id()))
                .forEach(taken::add);
        return Collections.unmodifiableList(taken);
    }

    /** Returns whether the groups that these parts belong to can go on without them. */
    static boolean leaveMinimum(Gang gang, List<Victim> parts) {
        Set<String> gone = ids(parts);
        return parts.stream()
                .map(Victim::group)
                .allMatch(group -> gang.tasks(group).stream()
                                .filter(task -> !gone.contains(task.id()))
                                .count()
                        >= Slot.minimum(group));
    }

    static Set<String> ids(List<Victim> victims) {
        Set<String> ids = new HashSet<>();
        victims.forEach(victim -> victim.held.forEach(held -> ids.add(held.id())));
        return ids;
    }

    /** A gang counts once, with the most that it loses. */
    static Cost cost(List<Victim> victims, long now) {
        Map<String, Long> harms = new HashMap<>();
        Kind kind = Kind.SPARE;
        for (Victim victim : victims) {
            harms.merge(victim.gang.uid(), victim.harm(now), Math::max);
            kind = victim.kind.compareTo(kind) > 0 ? victim.kind : kind;
        }
        return new Cost(kind, harms.values().stream().mapToLong(Long::longValue).sum());
    }

    long harm(long now) {
        JobStatus status = gang.status();
        long saved =
                Math.max(status.getAllocatedMillis(), status.getCheckpoint().getCommittedMillis());
        long millis = switch (kind) {
            case SPARE -> 0;
            case PART -> gang.stopMillis() + gang.restartMillis();
            case WHOLE -> now - saved + gang.stopMillis() + gang.restartMillis();
        };
        return Held.sum(gang.tasks()).size() * millis;
    }

    TaskGroup group() {
        return held.get(0).slot().group();
    }

    @Override
    public String toString() {
        return gang.name() + (kind == Kind.WHOLE ? "" : held.toString());
    }
}

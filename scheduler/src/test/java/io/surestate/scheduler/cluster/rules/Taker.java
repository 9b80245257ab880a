package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.JobType;
import io.surestate.api.v1.TaskGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Whatever wants resources.
 *
 * @param givenUp are allocations of its own that it releases for them
 */
record Taker(Gang gang, Kind kind, List<Slot> slots, List<Held> givenUp) {
    enum Kind {
        START,
        GROWTH,
        SPARE,
        REPLACEMENT,
        MOVE
    }

    /** Returns the start of a job at its minimum size. */
    static Taker start(Gang gang) {
        return whole(gang, Kind.START, Slot::minimum);
    }

    /** Returns a taker that places all groups anew, with so many tasks each. */
    static Taker whole(Gang gang, Kind kind, ToIntFunction<TaskGroup> tasks) {
        List<Slot> slots = new ArrayList<>();
        gang.spec().getGroupsList().forEach(group -> slots.addAll(Slot.range(group, 0, tasks.applyAsInt(group))));
        return new Taker(gang, kind, slots, gang.held());
    }

    List<Held> kept() {
        return givenUp.isEmpty()
                ? gang.held()
                : gang.held().stream().filter(held -> !givenUp.contains(held)).toList();
    }

    /** Returns what it takes wherever it is placed. */
    Amounts amounts() {
        Amounts sum = Amounts.ZERO;
        for (Slot slot : slots) {
            sum = sum.plus(Amounts.of(slot.group()));
        }
        return sum;
    }

    /** Returns whether its devices, its type or its service keep all its tasks on few racks. */
    boolean isClose() {
        return amounts().gpus() > 0
                || gang.spec().getType() == JobType.JOB_TYPE_AI_TRAINING
                || gang.job().hasReplicaOf();
    }

    /** Returns whether it adds to a gang that goes on running. */
    boolean grows() {
        return kind == Kind.GROWTH || kind == Kind.SPARE;
    }

    /** Returns for how long it may keep what it takes. */
    long millis(long now) {
        long expires = gang.status().getExpiresMillis();
        boolean goesOn =
                grows() || (kind == Kind.REPLACEMENT && gang.running()) || (kind == Kind.MOVE && !kept().isEmpty());
        return goesOn && expires != 0 ? expires - now : gang.limit();
    }

    @Override
    public String toString() {
        return kind + " of " + gang.name() + " " + slots + (givenUp.isEmpty() ? "" : " for " + givenUp);
    }
}

package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Job;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** A job in the queue, as one that may keep others off nodes or quota. */
record Waiter(Model model, Gang gang) {
    /** Returns the waiting jobs that have at least the priority of this other job. */
    static List<Waiter> aheadOf(Model model, Gang other) {
        return model.waiting().stream()
                .filter(gang ->
                        !gang.uid().equals(other.uid()) && model.policy.priority(gang) >= model.policy.priority(other))
                .map(gang -> new Waiter(model, gang))
                .toList();
    }

    /** Returns the nodes that it could use now if they were empty, or none if it would not fit even then. */
    int usableNodes() {
        ExhaustiveFit fit = new ExhaustiveFit(model, Taker.start(gang));
        int open = model.inService & ~model.policy.closedNodes(gang, model.now, gang.limit());
        return fit.fitsIfEmpty(open) ? fit.eligibleNodes() & open : 0;
    }

    /** Returns whether it lies in {@link Corner#GROUPS_NEED_EXACT_COMBINATION} even on the empty nodes of so many racks. */
    boolean needsExactCombination(int racks) {
        List<Victim> all = model.gangs.stream()
                .filter(other -> !other.held().isEmpty())
                .map(other -> new Victim(other, Victim.Kind.WHOLE, other.held()))
                .toList();
        return Trial.on(model, Taker.start(gang), usableNodes()).onRacks(racks).hasDeadEnd(all, 0);
    }

    /** Returns whether no guarantee of at least this depth could cover it. */
    boolean borrowsAt(int level) {
        return level > 0
                && (model.policy.isPreemptible(gang)
                        || !new QuotaRoom(model, gang, Set.of(), List.of())
                                .hasRoomAt(level, Taker.start(gang).amounts()));
    }

    boolean couldEverStart() {
        Amounts request = Taker.start(gang).amounts();
        return model.policy.limits(gang).stream().allMatch(limit -> limit.max().allow(Amounts.ZERO, request))
                && new ExhaustiveFit(model, Taker.start(gang)).fitsIfEmpty(model.inService);
    }

    /** Returns whether it lacks quota wherever it is placed. */
    boolean lacksQuota() {
        return !new QuotaRoom(model, gang, Set.of(), List.of())
                .allows(Taker.start(gang).amounts());
    }

    /** Returns whether that was so before the starts of this instant, none of which was ahead of it. A pass looks at each job once. */
    boolean wasFirstAndLackedQuota() {
        List<Gang> started = model.gangs.stream()
                .filter(other -> !other.held().isEmpty()
                        && (!other.running() || other.status().getAllocatedMillis() == model.now))
                .toList();
        Set<String> taken = started.stream()
                .flatMap(other -> other.held().stream())
                .map(Held::id)
                .collect(Collectors.toSet());
        return started.stream().allMatch(other -> model.policy.priority(other) < model.policy.priority(gang))
                && !new QuotaRoom(model, gang, taken, List.of())
                        .allows(Taker.start(gang).amounts());
    }

    /** Returns whether it lacks quota in some placement, beside what is kept for these jobs. */
    boolean mayLackQuota(List<Gang> reserved) {
        return !new QuotaRoom(model, gang, Set.of(), reserved)
                .allows(Taker.start(gang).amounts().atMost());
    }

    /** Returns whether its scheduler has let a turn pass within the last second, in which others go first. */
    boolean isPaused() {
        return model.history.missedMillis(gang) + 1_000 > model.now;
    }

    boolean holdsReservation() {
        return model.reservations.stream().anyMatch(one -> one.job().getUid().equals(gang.uid()));
    }

    /** Returns whether {@code reserveAfter} has passed since its submission. */
    boolean isOld() {
        Job job = gang.job();
        long submitted = job.hasElement() ? job.getElement().getArrayCreatedMillis() : job.getCreatedMillis();
        return submitted + model.policy.reserveAfterMillis() <= model.now;
    }

    /** Returns whether {@code reserveAfter} has passed since it last entered the queue. */
    boolean hasWaitedLong() {
        return model.history.eligibleMillis(gang) + model.policy.reserveAfterMillis() <= model.now;
    }
}

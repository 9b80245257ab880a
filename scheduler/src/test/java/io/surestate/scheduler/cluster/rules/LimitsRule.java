package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/** Checks the second half of rule 1: quotas, windows and reservations bind every taker. */
record LimitsRule(Verdicts verdicts, BiPredicate<Corner, Boolean> excuses, Model model, Step step, Taker taker) {
    interface Verdicts {
        void accept(Check check, boolean holds, Supplier<String> problem);
    }

    /** @param before are the reservations from before the pass that made the plan */
    void check(List<BackfillReservation> before) {
        Gang gang = taker.gang();
        Amounts taken = Held.sum(step.placed());
        QuotaRoom room = step.room(model);
        if (!model.policy.limits(gang).isEmpty()) {
            Optional<String> exceeded = room.exceeded(taken);
            report(Check.TAKERS_KEEP_LIMITS, exceeded.isEmpty(), () -> "exceeds " + exceeded.orElseThrow());
        }
        int open = Entitlement.outsideWindows(model, taker);
        if (open != model.inService) {
            report(Check.TAKERS_KEEP_OFF_WINDOWS, (nodes() & ~open) == 0, () -> "may use " + Host.names(open));
        }
        int level = step.placed().stream()
                .mapToInt(held -> room.level(held.amounts()))
                .max()
                .orElse(0);
        model.reservations.stream()
                .filter(one -> before.stream()
                        .anyMatch(old -> old.job().getUid().equals(one.job().getUid())
                                && old.reserved().equals(one.reserved())
                                && old.start().equals(one.start())))
                .forEach(one -> checkReservation(one, level));
        if (taker.grows() && level == 0) {
            checkYielding();
        }
        checkReservedQuota(taken, level);
        checkDomainWait(open);
    }

    private int nodes() {
        return Held.nodes(step.placed());
    }

    private void checkReservation(BackfillReservation reservation, int level) {
        Gang gang = taker.gang();
        Optional<Gang> holder = model.gang(reservation.job().getUid()).filter(one -> one.isWaiting(model.now));
        if (holder.isEmpty()
                || (level > 0 && !holder.get().tenant().equals(gang.tenant()))
                || new Waiter(model, holder.get()).borrowsAt(level)) {
            return;
        }
        int lead = model.policy.priority(holder.get()) - model.policy.priority(gang);
        if (lead > 0 || (lead == 0 && taker.grows())) {
            long millis = taker.millis(model.now);
            long predicted = taker.grows()
                    ? gang.status().getAllocatedMillis() + model.predicted(gang) - model.now
                    : model.predicted(gang);
            boolean lent = gang.limit() != Gang.FOR_EVER
                    && model.now + (reservation.tentative() ? Math.min(millis, predicted) : millis)
                            <= reservation.start().orElse(0);
            report(
                    Check.TAKERS_KEEP_OFF_RESERVATIONS,
                    lent
                            || (nodes()
                                            & ~Held.nodes(step.givenUp())
                                            & Host.mask(reservation.reserved().nodes()))
                                    == 0,
                    () -> "takes what is reserved for " + holder.get().name());
        }
    }

    /** A reservation says which nodes a job needs and when, so growth need not leave it any others. */
    private void checkYielding() {
        for (Waiter waiter : Waiter.aheadOf(model, taker.gang())) {
            List<Gang> others = Waiter.aheadOf(model, waiter.gang()).stream()
                    .map(Waiter::gang)
                    .toList();
            if (!waiter.isOld()
                    && !waiter.holdsReservation()
                    && !waiter.isPaused()
                    && !waiter.mayLackQuota(others)
                    && !waiter.needsExactCombination(ExhaustiveFit.ANY_RACKS)) {
                int withChannel = new Channels(model, Taker.start(waiter.gang())).withChannel();
                report(
                        Check.GROWTH_YIELDS,
                        (nodes() & waiter.usableNodes() & withChannel) == 0
                                || excuses.test(
                                        Corner.WAIT_FOR_CHANNEL_KEEPS_NO_NODE,
                                        (waiter.usableNodes() & ~withChannel) != 0),
                        () -> "does not yield to " + waiter.gang().name());
            }
        }
    }

    /** Quota is kept for certain for the one job of the highest priority, once it has waited long for its tenant's maximum alone. */
    private void checkReservedQuota(Amounts taken, int level) {
        for (Waiter waiter : Waiter.aheadOf(model, taker.gang())) {
            Gang first = waiter.gang();
            List<Policy.Limit> limits = model.policy.limits(first);
            if (taker.kind() != Taker.Kind.REPLACEMENT
                    && taker.kind() != Taker.Kind.MOVE
                    && step.victims().isEmpty()
                    && first.tenant().equals(taker.gang().tenant())
                    && !waiter.borrowsAt(level)
                    && limits.size() == 1
                    && limits.get(0).name().startsWith("tenant")
                    && ResourceKinds.SERVICE.in(model.state).isEmpty()
                    && Waiter.aheadOf(model, first).isEmpty()
                    && waiter.hasWaitedLong()
                    && waiter.wasFirstAndLackedQuota()
                    && waiter.couldEverStart()) {
                Amounts used = model.usage(limits.get(0).counts(), Set.of());
                report(
                        Check.TAKERS_LEAVE_RESERVED_QUOTA,
                        limits.get(0).max().allow(used.plus(Taker.start(first).amounts()), taken),
                        () -> "takes the quota for which " + first.name() + " waits");
            }
        }
    }

    private void checkDomainWait(int open) {
        Gang gang = taker.gang();
        if (taker.kind() == Taker.Kind.START
                && model.now < gang.job().getCreatedMillis() + gang.spec().getDomainWaitMillis()) {
            int fewest = new ExhaustiveFit(model, Taker.whole(gang, Taker.Kind.START, TaskGroup::getCount))
                    .fewestRacks(open)
                    .orElse(ExhaustiveFit.ANY_RACKS);
            report(
                    Check.STARTS_KEEP_DOMAIN_WAIT,
                    step.racks() <= fewest
                            || excuses.test(Corner.ONLY_CLOSE_GROUPS_WAIT_FOR_DOMAIN, slicesAloneAreWithin(fewest))
                            || excuses.test(
                                    Corner.GROUPS_NEED_EXACT_COMBINATION,
                                    new Waiter(model, gang).needsExactCombination(fewest)),
                    () -> "waits for " + fewest + " racks");
        }
    }

    private boolean slicesAloneAreWithin(int racks) {
        List<Held> sliced =
                step.placed().stream().filter(held -> held.slot().isSliced()).toList();
        return !taker.isClose() && !sliced.isEmpty() && Integer.bitCount(Held.racks(sliced)) <= racks;
    }

    private void report(Check check, boolean holds, Supplier<String> problem) {
        verdicts.accept(check, holds, () -> step + ", but " + problem.get());
    }
}

package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Task;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a taker may use for certain. Where the manual leaves a choice, such as which of two jobs of one priority is first, this takes
 * the one that gives the taker less.
 */
final class Entitlement {
    /** Quota may be kept for these jobs. */
    final List<Gang> reservedQuota = new ArrayList<>();
    /** A domain wait limits the taker to so many racks. */
    final int racksMax;

    private final Model model;
    private final Taker taker;
    private final int open;

    Entitlement(Model model, Taker taker) {
        this.model = model;
        this.taker = taker;
        List<Waiter> ahead = Waiter.aheadOf(model, taker.gang());
        Gang gang = taker.gang();
        boolean waitsForDomain =
                model.now < model.history.eligibleMillis(gang) + gang.spec().getDomainWaitMillis();
        int forGrowth = yields() ? ~leftTo(ahead) & (waitsForDomain ? ownRacks() : -1) : -1;
        open = outsideWindows(model, taker) & ~avoided() & forGrowth & new Channels(model, taker).withChannel();
        racksMax = waitsForDomain && taker.kind() == Taker.Kind.START
                ? new ExhaustiveFit(model, Taker.start(gang))
                        .fewestRacks(model.inService)
                        .orElse(ExhaustiveFit.ANY_RACKS)
                : ExhaustiveFit.ANY_RACKS;
        if (!model.policy.limits(taker.gang()).isEmpty()) {
            ahead.stream().filter(Waiter::holdsReservation).forEach(waiter -> reservedQuota.add(waiter.gang()));
            // A job may lack quota only because of what is kept for another, so each round can add further ones.
            for (int known = -1; known < reservedQuota.size(); ) {
                known = reservedQuota.size();
                List<Gang> holders = List.copyOf(reservedQuota);
                ahead.stream()
                        .filter(waiter -> waiter.isOld()
                                && holders.stream()
                                        .noneMatch(one ->
                                                one.uid().equals(waiter.gang().uid())))
                        .filter(waiter -> waiter.mayLackQuota(holders) && waiter.couldEverStart())
                        .forEach(waiter -> reservedQuota.add(waiter.gang()));
            }
        }
    }

    /** Returns the nodes in service that no window closes. A gang that restarts may use a window on its own nodes until that begins. */
    static int outsideWindows(Model model, Taker taker) {
        Gang gang = taker.gang();
        int closed = model.policy.closedNodes(gang, model.now, taker.millis(model.now));
        if (taker.kind() == Taker.Kind.REPLACEMENT
                || (taker.kind() == Taker.Kind.MOVE && taker.givenUp().containsAll(gang.tasks()))) {
            closed = model.policy.closedNodes(gang, model.now, taker.millis(model.now), ownNodes(gang))
                    | model.policy.closedNodes(gang, model.now, 1);
        }
        return model.inService & ~closed;
    }

    /** Returns the nodes that a gang holds, and those on which its tasks last ran. */
    private static int ownNodes(Gang gang) {
        return Held.nodes(gang.held())
                | Host.mask(gang.entry().tasks().stream()
                        .map(Task::getNode)
                        .filter(node -> !node.isEmpty())
                        .toList());
    }

    /** Returns the nodes that the taker may use if it stays within a guarantee of this level. */
    int nodes(int level) {
        int nodes = open;
        for (BackfillReservation reservation : model.reservations) {
            Optional<Gang> holder = model.gang(reservation.job().getUid()).filter(gang -> gang.isWaiting(model.now));
            if (holder.isPresent() && binds(holder.get(), level) && !isLent(reservation)) {
                nodes &= ~Host.mask(reservation.reserved().nodes());
            }
        }
        return nodes;
    }

    private boolean binds(Gang holder, int level) {
        Gang gang = taker.gang();
        int lead = model.policy.priority(holder) - model.policy.priority(gang);
        boolean overridden = (!holder.tenant().equals(gang.tenant()) && level > model.policy.commonDepth(gang, holder))
                || new Waiter(model, holder).borrowsAt(level);
        return !holder.uid().equals(gang.uid())
                && !overridden
                && (taker.kind() == Taker.Kind.REPLACEMENT ? lead > 0 : lead >= 0);
    }

    private boolean isLent(BackfillReservation reservation) {
        long millis = reservation.tentative() && taker.kind() == Taker.Kind.START
                ? model.predicted(taker.gang())
                : taker.millis(model.now);
        return taker.gang().limit() != Gang.FOR_EVER
                && model.now + millis <= reservation.start().orElse(0);
    }

    private int avoided() {
        return taker.gang().failedNodes()
                | Host.mask(taker.gang().status().getRestart().getSuspectNodesList());
    }

    private boolean yields() {
        return taker.grows() || taker.kind() == Taker.Kind.MOVE;
    }

    private static int leftTo(List<Waiter> ahead) {
        return ahead.stream()
                .filter(waiter -> !waiter.hasWaitedLong() && !waiter.lacksQuota())
                .mapToInt(Waiter::usableNodes)
                .reduce(0, (one, other) -> one | other);
    }

    private int ownRacks() {
        int racks = Held.racks(taker.gang().held());
        return model.nodes(host -> (racks >> host.rack() & 1) != 0);
    }
}

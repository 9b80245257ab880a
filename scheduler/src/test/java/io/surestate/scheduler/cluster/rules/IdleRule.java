package io.surestate.scheduler.cluster.rules;

import io.surestate.scheduler.cluster.claim.BackfillReservation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Checks the first half of rule 1: at rest, nothing idles beside a taker that fits. */
record IdleRule(Findings findings) {
    /** A job that reaches its time limit this soon is left to end in a window. */
    private static final long EXPIRING_MILLIS = 60_000;

    /** Returns whether the taker is right not to run on what is free. */
    boolean check(Model model, Taker taker) {
        Check check = switch (taker.kind()) {
            case START -> Check.NO_START_FITS_AT_REST;
            case GROWTH -> Check.NO_GROWTH_FITS_AT_REST;
            case SPARE -> Check.NO_SPARE_FITS_AT_REST;
            case REPLACEMENT -> Check.NO_REPLACEMENT_FITS_AT_REST;
            case MOVE -> Check.NO_MOVE_FITS_AT_REST;
        };
        findings.decided(Extra.ROLES, () -> taker.slots().stream().anyMatch(slot -> Slot.isIndependent(slot.group())));
        Set<String> givenUp = taker.givenUp().stream().map(Held::id).collect(Collectors.toSet());
        Optional<List<Host>> free = new ExhaustiveFit(model, taker)
                .find(givenUp::contains, model.inService, ExhaustiveFit.ANY_RACKS, any -> true);
        if (free.isEmpty()) {
            findings.exercised(check);
            findings.decided(
                    Extra.BANDWIDTH,
                    () -> new ExhaustiveFit(model, taker)
                            .withoutNetwork()
                            .find(givenUp::contains, model.inService, ExhaustiveFit.ANY_RACKS, any -> true)
                            .isPresent());
            return true;
        }
        int nodes = Host.mask(free.get().stream().map(Host::name).toList());
        findings.decided(Extra.IMEX_CHANNELS, () -> (nodes & ~new Channels(model, taker).withChannel()) != 0);
        findings.decided(
                Extra.MAINTENANCE,
                () -> (nodes
                                & model.policy.closedNodes(
                                        taker.gang(),
                                        model.now,
                                        taker.millis(model.now),
                                        window -> !window.getMaintenance().isEmpty()))
                        != 0);
        countWhatForbids(model, taker, free.get());
        Trial trial = Trial.entitled(model, taker);
        Optional<List<Host>> fit = trial.find(List.of(), 0);
        findings.check(
                check,
                model,
                fit.isEmpty()
                        || findings.excuses(Corner.MAXIMUM_NEEDS_MIX_OF_MODELS, trial.needsMixOfModels(List.of()))
                        || findings.excuses(Corner.DELAYED_GROWTH_KEEPS_ITS_TURN, isBehindDelayedGrowth(model, taker))
                        || findings.excuses(Corner.BROKEN_SLICE_KEEPS_QUOTA, trial.lacksQuotaBesideBrokenSlices())
                        || findings.excuses(Corner.GROUPS_NEED_EXACT_COMBINATION, trial.hasDeadEnd(List.of(), 0)),
                () -> taker + " fits on "
                        + fit.orElseThrow().stream().map(Host::name).toList());
        return fit.isEmpty();
    }

    private static boolean isBehindDelayedGrowth(Model model, Taker taker) {
        return taker.grows()
                && model.gangs.stream()
                        .anyMatch(other -> other.running()
                                && model.history.mayDelayGrowth(other)
                                && other.spec().getPriority()
                                        >= taker.gang().spec().getPriority());
    }

    /** Counts the checks that would have failed if the taker had got these nodes. */
    private void countWhatForbids(Model model, Taker taker, List<Host> hosts) {
        List<Held> placed = IntStream.range(0, hosts.size())
                .mapToObj(i -> new Held("", taker.slots().get(i), hosts.get(i), 0))
                .toList();
        LimitsRule.Verdicts forbidding = (check, holds, problem) -> {
            if (!holds) {
                findings.exercised(check);
            }
        };
        new LimitsRule(
                        forbidding,
                        (corner, applies) -> applies,
                        model,
                        new Step(Optional.of(taker), placed, taker.givenUp(), List.of()),
                        taker)
                .check(model.reservations);
    }

    void checkReservations(Model model) {
        for (BackfillReservation reservation : model.reservations) {
            int usable = model.gang(reservation.job().getUid())
                    .filter(gang -> gang.isWaiting(model.now))
                    .map(gang -> new ExhaustiveFit(model, Taker.start(gang)).eligibleNodes())
                    .orElse(0);
            int useless = Host.mask(reservation.reserved().nodes()) & ~usable;
            findings.check(
                    Check.RESERVED_NODES_ARE_USABLE,
                    model,
                    useless == 0,
                    () -> reservation.job().getName() + " cannot use " + Host.names(useless));
        }
    }

    void checkWindows(Model model) {
        for (Gang gang : model.gangs) {
            int closed = model.policy.clearedNodes(gang, model.now);
            long expires = gang.status().getExpiresMillis();
            if (closed != 0 && gang.running() && (expires == 0 || expires > model.now + EXPIRING_MILLIS)) {
                findings.check(
                        Check.WINDOWS_ARE_CLEARED,
                        model,
                        (closed & Held.nodes(gang.held())) == 0
                                || !Protection.keepsMinReady(
                                        model, List.of(new Victim(gang, Victim.Kind.WHOLE, gang.held()))),
                        () -> gang.name() + " runs in a window on " + Host.names(closed));
            }
        }
    }
}

package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Placement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One gang of a plan.
 *
 * @param taker is empty if the gang only evicts
 * @param givenUp are the evicted allocations of the gang's own job
 */
record Step(Optional<Taker> taker, List<Held> placed, List<Held> givenUp, List<Victim> victims) {
    static Step of(Model model, GangPlacement planned) {
        Set<String> evicted = new HashSet<>();
        planned.getEvictionsList()
                .forEach(one -> evicted.add(one.getAllocation().getId()));
        List<Victim> victims = model.gangs.stream()
                .filter(gang -> !gang.uid().equals(planned.getJobUid())
                        && gang.held().stream().anyMatch(held -> evicted.contains(held.id())))
                .flatMap(gang -> Victim.evicting(gang, evicted).stream())
                .toList();
        Optional<Gang> own = model.gang(planned.getJobUid());
        if (own.isEmpty()) {
            return new Step(Optional.empty(), List.of(), List.of(), victims);
        }
        Gang gang = own.get();
        List<Held> placed = new ArrayList<>();
        long place = model.newestPlace();
        for (Placement one : planned.getPlacementsList()) {
            Slot slot = new Slot(gang.group(one.getGroup()), one.getIndex());
            long kept = model.history.place(gang.uid(), slot);
            Host host = model.hosts.get(Host.number(one.getNode()));
            placed.add(new Held(gang.uid() + slot, slot, host, kept == 0 ? ++place : kept));
        }
        Taker.Kind kind = kind(gang, planned, placed);
        List<Held> givenUp = gang.held().stream()
                .filter(held -> evicted.contains(held.id()) || isReplaced(gang, held, kind, placed))
                .toList();
        return new Step(
                Optional.of(new Taker(
                                gang, kind, placed.stream().map(Held::slot).toList(), givenUp))
                        .filter(taker -> !placed.isEmpty()),
                placed,
                givenUp,
                victims);
    }

    private static Taker.Kind kind(Gang gang, GangPlacement planned, List<Held> placed) {
        if (gang.status().hasRestart()
                || (gang.isBelowMinimum() && planned.getMove().isEmpty() && !planned.getNominate())) {
            return Taker.Kind.REPLACEMENT;
        }
        if (gang.status().getPhase() == JobPhase.JOB_PHASE_PENDING) {
            return Taker.Kind.START;
        }
        if (!planned.getMove().isEmpty() || !gang.running()) {
            return Taker.Kind.MOVE;
        }
        return placed.stream().allMatch(held -> held.slot().isSpare()) ? Taker.Kind.SPARE : Taker.Kind.GROWTH;
    }

    /** A gang that moves gives up everything, one that restarts its suspect tasks, and any gang what it places again. */
    private static boolean isReplaced(Gang gang, Held held, Taker.Kind kind, List<Held> placed) {
        return !placed.isEmpty()
                && (kind == Taker.Kind.MOVE
                        || placed.stream().anyMatch(one -> one.slot().equals(held.slot()))
                        || gang.status()
                                .getRestart()
                                .getSuspectNodesList()
                                .contains(held.host().name()));
    }

    /** Returns what the quotas leave to the taker after the evictions. */
    QuotaRoom room(Model model) {
        Set<String> gone = Victim.ids(victims);
        givenUp.forEach(held -> gone.add(held.id()));
        return new QuotaRoom(model, taker.orElseThrow().gang(), gone, List.of());
    }

    /** Counts the racks of the gang's tasks after this step. */
    int racks() {
        return Integer.bitCount(
                Held.racks(placed) | Held.racks(taker.orElseThrow().kept()));
    }

    @Override
    public String toString() {
        return taker.map(one -> one.kind() + " of " + one.gang().name() + " " + placed)
                        .orElse("eviction")
                + (givenUp.isEmpty() ? "" : " gives up " + givenUp)
                + (victims.isEmpty() ? "" : " preempts " + victims);
    }
}

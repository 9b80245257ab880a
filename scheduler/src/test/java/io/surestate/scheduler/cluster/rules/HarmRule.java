package io.surestate.scheduler.cluster.rules;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Checks rule 3: preemption does the least harm. */
record HarmRule(Findings findings, Model model, Step step) {
    private static final double TOLERANCE = 1.5;

    /** @param taker is what the victims were taken for */
    void check(Taker taker) {
        Gang gang = taker.gang();
        List<Victim> victims = step.victims();
        Protection reclaiming = new Protection(model, gang, true);
        boolean isMinimum = taker.kind() == Taker.Kind.START
                && taker.slots().size() == Taker.start(gang).slots().size();
        Protection protection = isMinimum || reclaiming.level(victims) == Protection.NEVER
                ? new Protection(model, gang, false)
                : reclaiming;
        Trial trial = Trial.entitled(model, taker).alsoOn(Held.nodes(step.placed()), protection.level(victims));
        VictimSets none = new VictimSets(trial, protection, any -> false);
        if (none.suffice(List.of())) {
            report(Check.NO_VICTIM_IS_SUPERFLUOUS, none, Optional.of(List.of()));
            return;
        }
        VictimSets borrowers = new VictimSets(trial, reclaiming, Gang::running);
        Optional<List<Victim>> reclaim = borrowers.any();
        Predicate<Gang> foreign = other -> !other.tenant().equals(gang.tenant());
        if (reclaim.isPresent()) {
            boolean holds = victims.stream().map(Victim::gang).allMatch(foreign);
            report(
                    Check.BORROWERS_GO_BEFORE_OWN_JOBS,
                    borrowers,
                    reclaim.filter(some -> !holds).map(borrowers::withAllPermitted));
            if (!holds) {
                return;
            }
        }
        Predicate<Gang> gangs = other -> other.running() && (reclaim.isEmpty() || foreign.test(other));
        boolean near = taker.amounts().gpus() > 0;
        if (near && taker.kind() == Taker.Kind.START && taker.slots().size() > 1) {
            int racks = Integer.bitCount(Held.racks(step.placed().stream()
                    .filter(held -> taker.slots().contains(held.slot()))
                    .toList()));
            VictimSets closer =
                    new VictimSets(trial.onRacks(racks - 1), reclaim.isPresent() ? reclaiming : protection, gangs);
            report(Check.PREEMPTORS_GET_FEWEST_RACKS, closer, closer.any());
        }
        checkCost(new VictimSets(near ? trial.onRacks(step.racks()) : trial, protection, gangs));
    }

    private void checkCost(VictimSets sets) {
        List<Victim> victims = step.victims();
        Optional<List<Victim>> fewer = sets.withFewer(victims);
        report(Check.NO_VICTIM_IS_SUPERFLUOUS, sets, fewer);
        if (fewer.isEmpty()
                && victims.stream()
                        .anyMatch(one -> !sets.lowerThan(one, victims).isEmpty())) {
            report(Check.LOWER_PRIORITY_GOES_FIRST, sets, sets.withLowerPriority(victims));
        }
        Optional<List<Victim>> best = sets.cheapest();
        if (best.isPresent()) {
            Victim.Cost cost = Victim.cost(victims, model.now);
            Victim.Cost least = Victim.cost(best.get(), model.now);
            report(
                    Check.KIND_OF_VICTIMS_IS_LEAST,
                    sets,
                    best.filter(any -> cost.kind().compareTo(least.kind()) > 0));
            if (cost.kind() == least.kind()) {
                findings.harm(cost.harm(), least.harm());
                report(Check.HARM_IS_NEAR_LEAST, sets, best.filter(any -> cost.harm() > TOLERANCE * least.harm()));
            }
        }
    }

    private void report(Check check, VictimSets sets, Optional<List<Victim>> better) {
        findings.check(
                check,
                model,
                better.isEmpty()
                        || findings.excuses(Corner.GROUPS_NEED_EXACT_COMBINATION, sets.haveDeadEnd(better.get())),
                () -> step + " at " + Victim.cost(step.victims(), model.now) + ", but " + better.orElseThrow() + " at "
                        + Victim.cost(better.orElseThrow(), model.now) + " would do");
    }
}

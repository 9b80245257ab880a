package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Tenant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Checks rule 3: preemption does the least harm. */
record HarmRule(Findings findings, Model model, Step step) {
    private static final double TOLERANCE = 1.5;

    /** @param taker is what the victims were taken for */
    void check(Taker taker) {
        Gang gang = taker.gang();
        List<Victim> victims = step.victims();
        // Victims that keep every minReady are better than any that do not.
        boolean patient = Protection.keepsMinReady(model, victims);
        Protection reclaiming = new Protection(model, gang, true, patient);
        boolean isMinimum = taker.kind() == Taker.Kind.START
                && taker.slots().size() == Taker.start(gang).slots().size();
        Protection protection = isMinimum || reclaiming.level(victims) == Protection.NEVER
                ? new Protection(model, gang, false, patient)
                : reclaiming;
        Trial trial = Trial.entitled(model, taker)
                .alsoOn(
                        Held.nodes(step.placed()),
                        protection.level(victims),
                        step.room(model).level(Held.sum(step.placed())));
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
        // The step itself can show that borrowers suffice, on quota that the trial does not take for certain.
        boolean reclaims = reclaim.isPresent()
                || reclaiming.level(victims) <= step.room(model).level(Held.sum(step.placed()));
        Predicate<Gang> gangs = other -> other.running() && (!reclaims || foreign.test(other));
        boolean near = taker.amounts().gpus() > 0 || taker.slots().stream().allMatch(Slot::isSliced);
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
        Optional<List<Victim>> best = sets.cheapest().filter(cheapest -> !sparesHigherPriority(cheapest));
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

    /** Returns whether only the other victims need the level of a guarantee that the tenant exceeds already. */
    private boolean needsExceededGuarantee(VictimSets sets, List<Victim> others) {
        Taker taker = step.taker().orElseThrow();
        int level = sets.level(others);
        if (level <= sets.level(step.victims())) {
            return false;
        }
        Tenant tenant = model.policy.ancestry(taker.gang().tenant()).get(level - 1);
        Amounts used = model.usage(other -> model.policy.isBelow(other, tenant.getName()), Set.of());
        return !Bounds.of(tenant.getGuaranteed()).allow(Amounts.ZERO, used);
    }

    private boolean hasNominations(List<Victim> victims) {
        Set<String> ids = Victim.ids(victims);
        return victims.stream()
                .flatMap(victim -> model.state.nominatedFor(victim.gang().uid()).stream())
                .anyMatch(one -> ids.contains(one.getId()));
    }

    /** Returns whether the step spares one of these gangs, and takes in its place some jobs of that tenant with a lower priority. */
    private boolean sparesHigherPriority(List<Victim> others) {
        Set<String> taken = Victim.ids(step.victims());
        Set<String> instead = Victim.ids(others);
        List<Gang> further = step.victims().stream()
                .filter(victim -> !instead.containsAll(Victim.ids(List.of(victim))))
                .map(Victim::gang)
                .toList();
        return !further.isEmpty()
                && others.stream()
                        .filter(spared -> spared.kind()
                                == Victim.cost(step.victims(), model.now).kind())
                        .map(Victim::gang)
                        .filter(spared -> spared.held().stream().noneMatch(held -> taken.contains(held.id())))
                        .anyMatch(spared -> further.stream()
                                .allMatch(gang -> gang.tenant().equals(spared.tenant())
                                        && model.policy.priority(gang) < model.policy.priority(spared)));
    }

    private void report(Check check, VictimSets sets, Optional<List<Victim>> better) {
        findings.check(
                check,
                model,
                better.isEmpty()
                        || findings.excuses(Corner.MAXIMUM_NEEDS_MIX_OF_MODELS, sets.needMixOfModels(better.get()))
                        || findings.excuses(Corner.BORROWER_DOES_NOT_RUN_YET, hasNominations(better.get()))
                        || findings.excuses(Corner.BORROWER_STAYS_BORROWER, needsExceededGuarantee(sets, better.get()))
                        || findings.excuses(Corner.GROUPS_NEED_EXACT_COMBINATION, sets.haveDeadEnd(better.get())),
                () -> step + " at " + Victim.cost(step.victims(), model.now) + ", but " + better.orElseThrow() + " at "
                        + Victim.cost(better.orElseThrow(), model.now) + " would do");
    }
}

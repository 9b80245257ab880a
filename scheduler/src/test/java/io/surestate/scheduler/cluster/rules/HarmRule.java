package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Tenant;
import io.surestate.scheduler.cluster.TestCluster;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Checks rule 3: preemption does the least harm. */
record HarmRule(Findings findings, Model model, Step step) {
    private static final double TOLERANCE = 1.5;

    /** A job is taken to idle this long while its data set is copied. */
    private static final long COPY_MILLIS = 10 * TestCluster.MINUTE;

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
        boolean near = taker.isClose() || taker.slots().stream().allMatch(Slot::isSliced);
        if (near && taker.kind() == Taker.Kind.START && taker.slots().size() > 1) {
            int racks = Integer.bitCount(Held.racks(step.placed().stream()
                    .filter(held -> taker.slots().contains(held.slot()))
                    .toList()));
            VictimSets closer =
                    new VictimSets(trial.onRacks(racks - 1), reclaim.isPresent() ? reclaiming : protection, gangs);
            report(Check.PREEMPTORS_GET_FEWEST_RACKS, closer, closer.any());
        }
        Trial anywhere = near ? trial.onRacks(step.racks()) : trial;
        VictimSets all = new VictimSets(anywhere, protection, gangs);
        int holders = model.nodesWithData(taker);
        VictimSets nearData = holders == 0 ? all : new VictimSets(anywhere.onlyOn(holders), protection, gangs);
        boolean hasData = (Held.nodes(step.placed()) & ~holders) == 0;
        checkNeed(hasData ? nearData : all);
        long copy = Held.sum(step.placed()).size() * COPY_MILLIS;
        checkCost(Check.HARM_IS_NEAR_LEAST, all, hasData ? copy : 0);
        if (holders != 0) {
            findings.decided(Extra.DATA_SETS, () -> hasData);
            // On the copy's nodes, a job of higher priority is spared for one of its tenant that runs elsewhere.
            if (!hasData || nearData.cheapest().flatMap(all::withLowerPriority).isEmpty()) {
                checkCost(Check.COPY_OF_DATA_COUNTS_AS_HARM, nearData, hasData ? 0 : -copy);
            }
        }
    }

    private void checkNeed(VictimSets sets) {
        List<Victim> victims = step.victims();
        Optional<List<Victim>> fewer = sets.withFewer(victims);
        report(Check.NO_VICTIM_IS_SUPERFLUOUS, sets, fewer);
        if (fewer.isEmpty()
                && victims.stream()
                        .anyMatch(one -> !sets.lowerThan(one, victims).isEmpty())) {
            report(Check.LOWER_PRIORITY_GOES_FIRST, sets, sets.withLowerPriority(victims));
        }
    }

    /** @param saved is the harm of the copies that the step avoids and these sets may not, or its negative the other way round */
    private void checkCost(Check check, VictimSets sets, long saved) {
        List<Victim> victims = step.victims();
        Optional<List<Victim>> best = sets.cheapest().filter(cheapest -> !sparesHigherPriority(cheapest));
        if (best.isPresent()) {
            Victim.Cost cost = Victim.cost(victims, model.now);
            Victim.Cost least = Victim.cost(best.get(), model.now);
            report(
                    Check.KIND_OF_VICTIMS_IS_LEAST,
                    sets,
                    best.filter(any -> cost.kind().compareTo(least.kind()) > 0));
            if (cost.kind() == least.kind()) {
                if (check == Check.HARM_IS_NEAR_LEAST) {
                    findings.harm(cost.harm() - saved, least.harm());
                }
                report(check, sets, best.filter(any -> cost.harm() - saved > TOLERANCE * least.harm()));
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

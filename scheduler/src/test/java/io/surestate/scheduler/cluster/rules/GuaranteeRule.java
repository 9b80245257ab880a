package io.surestate.scheduler.cluster.rules;

import java.util.List;
import java.util.Optional;

/** Checks rule 2, that a guarantee holds, and the half of rule 6 that keeps it through a fault. */
record GuaranteeRule(Findings findings, Model model) {
    /** Checks that a taker which does not fit on what is free cannot preempt either. */
    void checkAtRest(Taker taker) {
        // A gang that has suspect nodes starts on them again within seconds, unless others are free.
        if (taker.gang().status().getRestart().getSuspectNodesCount() > 0) {
            return;
        }
        Check check = switch (taker.kind()) {
            case GROWTH -> Check.NO_GROWTH_CAN_RECLAIM_AT_REST;
            case SPARE -> Check.NO_SPARE_CAN_RECLAIM_AT_REST;
            case REPLACEMENT, MOVE -> Check.NO_REPLACEMENT_CAN_RECLAIM_AT_REST;
            default -> Check.NO_START_CAN_RECLAIM_AT_REST;
        };
        Trial trial = Trial.entitled(model, taker);
        boolean holds = model.policy.deepestLevel(taker.gang()) == 0 || checkNoVictims(check, trial, true);
        if (holds && taker.kind() == Taker.Kind.START) {
            checkNoVictims(Check.NO_START_OUTRANKS_AT_REST, trial, false);
        }
    }

    private boolean checkNoVictims(Check check, Trial trial, boolean reclaimsOnly) {
        Gang gang = trial.taker.gang();
        Protection protection = new Protection(model, gang, reclaimsOnly);
        if (!reclaimsOnly
                && model.gangs.stream()
                        .noneMatch(other -> other.running()
                                && (model.policy.preemptsByPriority(gang, other)
                                        || model.policy.preemptsByClass(gang, other)))) {
            return true;
        }
        VictimSets all = new VictimSets(trial, protection, any -> true);
        if (all.candidates.isEmpty()) {
            return true;
        }
        if (all.any().isEmpty()) {
            findings.exercised(check);
            return true;
        }
        VictimSets running = new VictimSets(trial, protection, Gang::running);
        Optional<List<Victim>> victims = running.cheapest().or(running::any);
        boolean holds = findings.excuses(
                        Corner.MOVES_PREEMPT_NOTHING, !trial.taker.givenUp().isEmpty())
                || findings.excuses(Corner.BORROWER_DOES_NOT_RUN_YET, victims.isEmpty())
                || findings.excuses(
                        Corner.MAXIMUM_NEEDS_MIX_OF_MODELS,
                        trial.needsMixOfModels(running.withAllPermitted(victims.orElseThrow())))
                || findings.excuses(
                        Corner.GROUPS_NEED_EXACT_COMBINATION,
                        running.haveDeadEnd(running.withAllPermitted(victims.orElseThrow())));
        findings.check(check, model, holds, () -> trial.taker + " could preempt " + victims.orElseThrow());
        return holds;
    }

    /** Returns whether the gang would now rank behind others of its tenant if a restart or a move had cost it its seniority. */
    private boolean hasRecoveredBesideJuniors(Gang gang) {
        long place = gang.held().stream().mapToLong(Held::place).min().orElse(0);
        return model.history.hasRecovered(gang)
                && model.gangs.stream()
                        .filter(other -> other.tenant().equals(gang.tenant())
                                && other.status().getAllocatedMillis()
                                        < gang.status().getAllocatedMillis())
                        .flatMap(other -> other.held().stream())
                        .anyMatch(held -> held.place() > place);
    }

    /** Checks that the victims may be taken, and returns for what they were. A start may add what is free to its minimum size. */
    Optional<Taker> checkPreemption(Step step, Taker taker) {
        Gang gang = taker.gang();
        for (Victim victim : step.victims()) {
            if (victim.kind() != Victim.Kind.SPARE && model.policy.minRunMillis(victim.gang()) > 0) {
                boolean young = Protection.isTooYoung(model, victim.gang());
                findings.check(Check.VICTIMS_HAVE_RUN_THEIR_MINIMUM, model, !young, step::toString);
                if (young) {
                    return Optional.empty();
                }
            }
        }
        Protection protection = new Protection(model, gang, taker.grows());
        int level = protection.level(step.victims());
        boolean recovered = false;
        for (Gang other : model.gangs) {
            if (other.running() && !other.uid().equals(gang.uid()) && hasRecoveredBesideJuniors(other)) {
                List<Victim> own = step.victims().stream()
                        .filter(victim -> victim.gang().uid().equals(other.uid()))
                        .toList();
                boolean holds = protection.level(own) != Protection.NEVER;
                recovered |= !holds;
                if (model.coverage().level(other, Coverage.minimum(other)) > 0 || !holds) {
                    findings.check(Check.RECOVERY_KEEPS_SENIORITY, model, holds, step::toString);
                }
            }
        }
        findings.check(Check.VICTIMS_ARE_NOT_PROTECTED, model, level != Protection.NEVER || recovered, step::toString);
        if (level == Protection.NEVER) {
            return Optional.empty();
        }
        QuotaRoom room = step.room(model);
        int reclaiming = new Protection(model, gang, true).level(step.victims());
        if (room.level(Held.sum(step.placed())) >= reclaiming) {
            findings.check(Check.PREEMPTORS_STAY_WITHIN_GUARANTEE, model, true, step::toString);
            return Optional.of(taker);
        }
        Taker least = taker.kind() == Taker.Kind.START ? Taker.start(gang) : taker;
        boolean within = Trial.on(model, least, Held.nodes(step.placed()))
                .find(step.victims(), level)
                .isPresent();
        findings.check(Check.PREEMPTORS_STAY_WITHIN_GUARANTEE, model, within, () -> step + " needs level " + level);
        return Optional.of(least).filter(any -> within);
    }
}

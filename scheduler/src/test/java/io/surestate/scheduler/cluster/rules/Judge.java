package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Plan;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.virtual.VirtualCluster;
import java.util.List;
import java.util.function.Consumer;

/** Applies the rules that judge a single run. */
record Judge(Findings findings) implements Observer {
    @Override
    public void planned(Driver driver, Plan plan, List<BackfillReservation> before) {
        Model model = Model.of(driver);
        for (GangPlacement gang : plan.getGangsList()) {
            Step step = Step.of(model, gang);
            check(model, step, before);
            driver.history.note("  plan: " + step);
            driver.history.committing(step);
            model = model.after(step);
        }
    }

    private void check(Model model, Step step, List<BackfillReservation> before) {
        findings.decided(Extra.SERVERS_PACKING, () -> model.mode().learns());
        if (step.taker().isEmpty()) {
            step.victims()
                    .forEach(victim -> findings.check(
                            Check.ONLY_WINDOWS_EVICT_FOR_NOBODY,
                            model,
                            (Held.nodes(victim.gang().held()) & model.policy.clearedNodes(victim.gang(), model.now))
                                    != 0,
                            step::toString));
        }
        step.taker().ifPresent(taker -> {
            findings.decided(Extra.CLAIMED_TURNS, () -> !taker.gang().isOwn());
            long missed = model.history.missedMillis(taker.gang());
            if (missed != 0) {
                findings.check(Check.MISSED_TURN_GOES_TO_OTHERS, model, missed < model.now, step::toString);
            }
            if (step.placed().stream()
                    .anyMatch(held ->
                            model.nodes(host -> !host.hasRoomFor(held.slot().group())) != 0)) {
                findings.decided(Extra.SMALL_CACHES, () -> true);
                findings.check(
                        Check.TAKERS_HAVE_ROOM_FOR_DATA,
                        model,
                        step.placed().stream()
                                .allMatch(held ->
                                        held.host().hasRoomFor(held.slot().group())),
                        step::toString);
            }
            new PreferenceRule(findings, model, step).check(taker);
            new LimitsRule(
                            (check, holds, problem) -> findings.check(check, model, holds, problem),
                            findings::excuses,
                            model,
                            step,
                            taker)
                    .check(before);
            if (!step.victims().isEmpty()) {
                new GuaranteeRule(findings, model)
                        .checkPreemption(step, taker)
                        .ifPresent(new HarmRule(findings, model, step)::check);
            }
        });
    }

    @Override
    public void atRest(Driver driver) {
        Model model = Model.of(driver);
        IdleRule idle = new IdleRule(findings);
        idle.checkReservations(model);
        idle.checkWindows(model);
        for (Taker taker : Takers.of(model)) {
            findings.decided(Extra.LOCAL_CHECKPOINTS, () -> taker.gang().nodesWithCheckpoints() != -1);
            if (idle.check(model, taker)) {
                new GuaranteeRule(findings, model).checkAtRest(taker);
            }
        }
    }

    @Override
    public void failing(Driver driver, Consumer<VirtualCluster> fault) {
        new FaultRule(findings).check(driver, fault);
    }
}

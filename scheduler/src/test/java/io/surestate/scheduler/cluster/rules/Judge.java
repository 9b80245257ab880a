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
        step.taker().ifPresent(taker -> {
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

package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Plan;
import io.surestate.scheduler.cluster.backfill.BackfillReservation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Writes the plans of a run into its history without judging them, and remembers who was preempted for whom. */
final class Narrator implements Observer {
    private final Map<String, Set<String>> victims = new HashMap<>();

    @Override
    public void planned(Driver driver, Plan plan, List<BackfillReservation> before) {
        Model model = Model.of(driver);
        for (GangPlacement gang : plan.getGangsList()) {
            Step step = Step.of(model, gang);
            driver.history.note("  plan: " + step);
            step.taker()
                    .ifPresent(taker -> victims.putIfAbsent(
                            taker.gang().name(),
                            step.victims().stream()
                                    .map(victim ->
                                            victim.kind() + " " + victim.gang().name())
                                    .collect(Collectors.toCollection(TreeSet::new))));
            model = model.after(step);
        }
    }

    /** Returns the victims of a job's first placement, if it had one. */
    Optional<Set<String>> victimsOf(Job job) {
        return Optional.ofNullable(victims.get(job.getName()));
    }
}

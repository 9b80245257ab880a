package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Plan;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.statemachine.job.NextElements;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Writes the plans of a run into its history without judging them, and remembers what each start has cost. */
final class Narrator implements Observer {
    private final Map<String, String> costs = new HashMap<>();
    private final Set<String> followed = new HashSet<>();

    @Override
    public void planned(Driver driver, Plan plan, List<BackfillReservation> before) {
        Model model = Model.of(driver);
        for (GangPlacement gang : plan.getGangsList()) {
            Step step = Step.of(model, gang);
            driver.history.note("  plan: " + step);
            Victim.Cost cost = Victim.cost(step.victims(), model.now);
            step.taker()
                    .ifPresent(taker -> costs.putIfAbsent(
                            taker.gang().name(), step.victims().size() + " victims at " + cost));
            model = model.after(step);
        }
        List<String> uids =
                plan.getGangsList().stream().map(GangPlacement::getJobUid).toList();
        model.gang(uids.get(uids.size() - 1))
                .filter(last -> NextElements.follow(driver.state(), last.job(), uids::contains, driver.now()))
                .ifPresent(last -> followed.add(last.name()));
    }

    /** Returns whether a plan ended with this element, so that the ledger could create the next ones. */
    boolean wasFollowedByElements(String name) {
        return followed.contains(name);
    }

    /** Describes the victims of a job's first placement, if it had one. Victims of equal harm are as good as each other. */
    Optional<String> victimsOf(Job job) {
        return Optional.ofNullable(costs.get(job.getName()));
    }
}

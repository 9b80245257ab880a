package io.surestate.scheduler.estimate;

import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.statemachine.state.ClusterState;
import java.util.Optional;

/**
 * Keeps the copies of the nodes on which explanations try their jobs. Building them takes most of an explanation's time, so
 * they are brought up to date instead. Not thread-safe.
 */
final class ExplainerCache {
    private Optional<StartTrials> trials = Optional.empty();
    private Optional<ConstraintEffects> effects = Optional.empty();

    /** Returns trials that have tried nothing yet. */
    StartTrials trials(QueueSnapshot snapshot) {
        trials = Optional.of(trials.map(used -> used.restartedOn(snapshot)).orElseGet(() -> new StartTrials(snapshot)));
        return trials.get();
    }

    ConstraintEffects effects(ClusterState state) {
        effects.ifPresent(used -> used.follow(state));
        effects = effects.or(() -> Optional.of(new ConstraintEffects(state)));
        return effects.get();
    }

    void clear() {
        trials = Optional.empty();
        effects = Optional.empty();
    }
}

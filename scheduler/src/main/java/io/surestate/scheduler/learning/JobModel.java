package io.surestate.scheduler.learning;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import java.util.List;
import java.util.Optional;

/**
 * A predictor that learns from finished jobs. It learns on one thread at a time while others ask it for predictions.
 *
 * @param <O> what it needs of one job; small, because a new leader holds many before it sorts them
 */
public interface JobModel<O> {
    /**
     * Extracts what there is to learn from a job, without changing the model.
     *
     * @param tasks those of its last attempt
     */
    Optional<O> observe(Job finished, List<Task> tasks);

    /** Learns from one job. Observations come in the order in which their jobs finished. */
    void learn(O observation);
}

package io.surestate.server.subsystem.prediction;

import io.surestate.scheduler.learning.JobModel;
import java.util.function.Supplier;

/** A predictor that {@link HistoryFeed} keeps up to date. It knows nothing unless this server leads. Thread-safe. */
public final class LearnedModel<M extends JobModel<?>> implements Supplier<M> {
    private final Supplier<M> empty;
    private volatile M current;

    LearnedModel(Supplier<M> empty) {
        this.empty = empty;
        this.current = empty.get();
    }

    /** Ask again for each prediction: a new term replaces it. */
    @Override
    public M get() {
        return current;
    }

    void forget() {
        current = empty.get();
    }

    /** Starts an empty model, which readers get once it is published. */
    Training train() {
        M next = empty.get();
        return new Training(next, () -> current = next);
    }

    record Training(JobModel<?> model, Runnable publish) {}
}

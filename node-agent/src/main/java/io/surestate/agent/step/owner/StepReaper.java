package io.surestate.agent.step.owner;

import java.util.concurrent.CompletableFuture;

/** Ends the cancelled steps of one task on the nodes of its job. */
public interface StepReaper extends AutoCloseable {
    /**
     * Returns at once. The result is true only on proof that the step has no process left on the node or, if it is
     * delegated, on any.
     *
     * @param settled says that srun has waited for the step's ranks, or has not started any
     */
    CompletableFuture<Boolean> reap(StepOwner.Question question, boolean settled);

    @Override
    default void close() {}
}

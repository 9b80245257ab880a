package io.surestate.agent.host;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Lets the agent thread take the result of background work without a call that could wait. */
public final class Futures {
    private Futures() {}

    /** Returns the result of a future that is done. */
    @SuppressWarnings("NullAway") // The null stands for a result that is not there.
    public static <T> T resultNow(CompletableFuture<T> done) {
        return Objects.requireNonNull(done.getNow(null), "the work is not done");
    }
}

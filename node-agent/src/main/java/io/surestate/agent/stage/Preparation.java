package io.surestate.agent.stage;

import io.surestate.api.v1.EndCode;
import java.util.Optional;

/** How far a stage is with a task that has not started. */
public sealed interface Preparation {
    Preparation READY = new Ready();

    /** The task may go on. */
    record Ready() implements Preparation {}

    /** The task waits for something, such as {@code the prolog}. */
    record Waiting(String what) implements Preparation {}

    /** The task cannot be started. Without a code of its own, the failure has that of the stage. */
    record Failed(String reason, Optional<EndCode> code) implements Preparation {
        public Failed(String reason) {
            this(reason, Optional.empty());
        }
    }
}

package io.surestate.agent.stage;

/** How far a stage is with a task that has not started. */
public sealed interface Preparation {
    Preparation READY = new Ready();

    /** The task may go on. */
    record Ready() implements Preparation {}

    /** The task waits for something, such as {@code the prolog}. */
    record Waiting(String what) implements Preparation {}

    /** The task cannot be started. */
    record Failed(String reason) implements Preparation {}
}

package io.surestate.server.controller;

import java.util.Optional;

/**
 * A loop on the leader that compares the state with what it should be, and proposes commands. All calls come on the leader
 * loop; nothing here may block.
 */
public interface Controller {
    /** The label of its metric. */
    default String name() {
        return getClass().getSimpleName();
    }

    /** Returns the planner that does its slow work, so that the metrics include it. */
    default Optional<Planner> planner() {
        return Optional.empty();
    }

    /** Leadership of this term is certain and everything before it is applied. Starts from scratch. */
    void begin(long term);

    /** Time passed, or something was applied. */
    void poll();

    /** Leadership is over: forget everything, propose nothing more. */
    void end();
}

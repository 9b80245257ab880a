package io.surestate.agent.dataset;

import io.surestate.agent.host.ExplainedException;

/** The node cannot keep a task's data sets, for which the task is not to blame. */
final class NoRoomException extends ExplainedException {
    private static final long serialVersionUID = 1L;

    NoRoomException(String message) {
        super(message);
    }
}

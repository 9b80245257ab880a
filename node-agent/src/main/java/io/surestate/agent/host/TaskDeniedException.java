package io.surestate.agent.host;

/** The node's configuration does not permit a task, so a retry would fail alike. */
public final class TaskDeniedException extends ExplainedException {
    private static final long serialVersionUID = 1L;

    public TaskDeniedException(String message) {
        super(message);
    }
}

package io.surestate.sim.external;

/** A user's scheduler has ended, or has done something that the run cannot go on from. */
public final class SchedulerFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public SchedulerFailure(String message) {
        super(message);
    }
}

package io.surestate.scheduler.recurring;

/**
 * A job that is expected again.
 *
 * @param latest its latest run, whose request the next is expected to repeat
 * @param runTime the median of its finished runs
 */
public record RecurringJob(Arrival latest, Rhythm rhythm, long runTime) {
    public String tenant() {
        return latest.tenant();
    }

    /** The time for which others can count on its nodes between two runs. */
    public long gap() {
        return rhythm.period() - 2 * rhythm.margin() - runTime;
    }

    /** Whether both are about the same job, whatever is expected of it. */
    public boolean isSameJob(RecurringJob other) {
        return tenant().equals(other.tenant()) && latest.kind() == other.latest.kind();
    }
}

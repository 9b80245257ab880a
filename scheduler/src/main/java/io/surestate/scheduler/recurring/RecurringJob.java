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

    /** Returns the time for which others can count on its nodes between two runs. */
    public long gap() {
        return rhythm.period() - 2 * rhythm.margin() - runTime;
    }

    /** Returns whether both describe the same job, even if with different expectations. */
    public boolean isSameJob(RecurringJob other) {
        return tenant().equals(other.tenant()) && latest.kind() == other.latest.kind();
    }
}

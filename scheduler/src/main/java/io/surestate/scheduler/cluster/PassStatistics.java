package io.surestate.scheduler.cluster;

/**
 * What one call of {@link ClusterQueue#plan} has done.
 *
 * @param phase names the phase that made the plan, and is empty if there is none
 * @param jobsExamined counts the queued jobs that were offered to the pass
 * @param searches counts the searches for a start that ran, without those that slept
 * @param cutShort whether the pass reached its deadline, and left work to the next one
 */
public record PassStatistics(String phase, int jobsExamined, int searches, boolean cutShort) {
    static final PassStatistics NONE = new PassStatistics("", 0, 0, false);
}

package io.surestate.statemachine.state.value;

/**
 * Entity counts, maintained incrementally.
 *
 * @param runningJobs phase RUNNING; {@code stoppingJobs} are RESTARTING, FAILING or CANCELLING
 * @param liveTasks tasks of live jobs, including finished tasks
 * @param nominatedJobs jobs waiting for evictions
 * @param allocations live allocations on all nodes
 */
public record Counts(
        int pendingJobs,
        int runningJobs,
        int stoppingJobs,
        int nominatedJobs,
        int liveTasks,

        int nodes,
        int allocations,
        int outcomes) {
    public int liveJobs() {
        return pendingJobs + runningJobs + stoppingJobs + nominatedJobs;
    }
}

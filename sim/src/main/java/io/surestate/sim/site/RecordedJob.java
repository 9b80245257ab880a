package io.surestate.sim.site;

/**
 * A job that Slurm has run. Times are in milliseconds, and amounts are those of the whole job.
 *
 * @param eligible when nothing but the scheduler kept it from starting any more
 * @param timeLimit 0 = none, or that of its partition
 */
public record RecordedJob(
        String user,
        String account,
        String partition,
        String qos,
        long eligible,
        long start,
        long run,
        long timeLimit,
        int nodes,
        long cpus,
        long memoryBytes,
        long gpus) {
    RecordedJob runningUntil(long end) {
        return new RecordedJob(
                user, account, partition, qos, eligible, start, end - start, timeLimit, nodes, cpus, memoryBytes, gpus);
    }
}

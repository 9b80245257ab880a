package io.surestate.sim.site;

import io.surestate.api.v1.JobSpec;
import java.util.Comparator;
import java.util.Optional;

/**
 * Describes a job that Slurm or Surestate has recorded. Times are in milliseconds.
 *
 * @param eligible is when nothing but the scheduler kept it from starting any more
 * @param start is 0 if it never started
 * @param run is how long it ran, or would run if it started
 * @param withdrawn is when it was cancelled while it waited, or else 0
 * @param preemptedMillis is how long it waited again after preemptions
 */
public record RecordedJob(
        String id,
        Owner owner,
        long eligible,
        long start,
        long run,
        long withdrawn,
        Request request,
        long preemptedMillis,
        Conditions conditions) {
    /** Describes a job of which the record has no conditions and no preemptions. */
    public RecordedJob(String id, Owner owner, long eligible, long start, long run, long withdrawn, Request request) {
        this(id, owner, eligible, start, run, withdrawn, request, 0, Conditions.from(eligible));
    }

    /** Holds who submitted a job, and to which classes. Many jobs share one. */
    public record Owner(String user, String account, String partition, String qos) {}

    /**
     * Holds what the whole job had or asked for. Many jobs share one.
     *
     * @param timeLimit is 0 for none, or for that of its partition
     * @param keepsWork is true if the job goes on where it was after a preemption
     * @param defaultMemory is true if {@code sbatch} chose its memory
     * @param spec is what its user asked for, if Surestate's ledger has recorded it
     */
    public record Request(
            long timeLimit,
            int nodes,
            double cpus,
            long memoryBytes,
            long gpus,
            boolean keepsWork,
            boolean defaultMemory,
            Optional<JobSpec> spec) {

        /** Those that need certain nodes go first, and then the largest, since the others fit into what they leave. */
        static final Comparator<Request> HARDEST_FIRST = Comparator.comparing(Request::isSelective)
                .thenComparingLong(Request::gpus)
                .thenComparingDouble(Request::cpus)
                .reversed();

        private boolean isSelective() {
            return spec.stream()
                    .flatMap(given -> given.getGroupsList().stream())
                    .anyMatch(group -> group.getNodeSelectorCount() > 0
                            || group.getResources().getDevicesList().stream()
                                    .anyMatch(device -> !device.getModel().isEmpty()
                                            || device.getModelsCount() > 0
                                            || !device.getDeviceClass().isEmpty()));
        }
    }

    public boolean started() {
        return start != 0;
    }

    RecordedJob running(long millis) {
        return new RecordedJob(id, owner, eligible, start, millis, withdrawn, request, preemptedMillis, conditions);
    }

    RecordedJob eligibleAt(long millis) {
        return new RecordedJob(id, owner, millis, start, run, withdrawn, request, preemptedMillis, conditions);
    }

    long arrival() {
        return conditions.releaseMillis();
    }

    long waitMillis() {
        return start - eligible + preemptedMillis;
    }
}

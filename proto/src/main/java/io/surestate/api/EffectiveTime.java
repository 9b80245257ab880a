package io.surestate.api;

import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.NodeWait;
import java.util.Comparator;
import java.util.List;

/**
 * The effective training time ratio as it is published for large training fleets (Kokolis et al., "Revisiting
 * Reliability in Large-Scale Machine Learning Research Clusters", HPCA 2025), which is productive run time over
 * available wall time.
 *
 * <p>All times are timestamps. Available is the time from the first start of the whole gang to the job's end, or to
 * now. Productive is, of each run, the time from the moment at which the whole gang ran until its work was last kept,
 * without its waits for lost nodes. So what is lost is the work after the last checkpoint of a run that ended early,
 * and all time in which not the whole gang ran: stopping, waiting, starting. The run that goes on is taken as
 * productive so far. What tasks do between their start and their first new
 * step, such as loading a checkpoint, cannot be seen and counts as productive.
 *
 * @param availableMillis since the first start; 0 = it never started
 */
public record EffectiveTime(long productiveMillis, long availableMillis) {
    private static final long WHOLE_MILLI = 1_000;

    /** For a job at this time, with all its nodes responding. */
    public static EffectiveTime of(JobStatus status, long nowMillis) {
        return of(status, nowMillis, 0);
    }

    /**
     * For a job at this time.
     *
     * @param silentSinceMillis since when a node of its tasks does not answer, which is not taken as productive; 0 =
     *     all do
     */
    public static EffectiveTime of(JobStatus status, long nowMillis, long silentSinceMillis) {
        if (status.getStartedMillis() == 0) {
            return new EffectiveTime(0, 0);
        }
        long end = status.getFinishedMillis() == 0 ? nowMillis : status.getFinishedMillis();
        long seen = silentSinceMillis == 0 ? end : Math.min(end, silentSinceMillis);
        long goesOn = status.getRunStartedMillis() == 0
                ? 0
                : withoutWaits(status.getRunStartedMillis(), seen, status.getNodeWaitsList());
        long available = Math.max(0, end - status.getStartedMillis());
        return new EffectiveTime(Math.min(available, status.getProductiveMillis() + goesOn), available);
    }

    /** Returns how much of the time between two timestamps lies outside these waits, which may overlap. */
    public static long withoutWaits(long fromMillis, long toMillis, List<NodeWait> waits) {
        long outside = 0;
        long at = fromMillis;
        for (NodeWait wait : waits.stream()
                .sorted(Comparator.comparingLong(NodeWait::getSinceMillis))
                .toList()) {
            outside += Math.max(0, Math.min(toMillis, wait.getSinceMillis()) - at);
            at = Math.max(
                    at, wait.getUntilMillis() == 0 ? toMillis : Math.max(wait.getSinceMillis(), wait.getUntilMillis()));
        }
        return outside + Math.max(0, toMillis - at);
    }

    /** In thousandths, rounded down; 1000 where there was no time yet. */
    public int milli() {
        return availableMillis == 0 ? (int) WHOLE_MILLI : (int) (productiveMillis * WHOLE_MILLI / availableMillis);
    }

    /** Without the time of a stall that lasts. */
    public EffectiveTime without(long stalledMillis) {
        return new EffectiveTime(Math.max(0, productiveMillis - stalledMillis), availableMillis);
    }
}

package io.surestate.sim.site;

import io.surestate.api.v1.NodeSpec;
import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Holds the jobs in the output of {@code sacct -P}.
 *
 * @param jobs are in the order in which they became eligible
 * @param leftOut counts the jobs that never started and whose request is unknown
 * @param unreadable tells why the first line was skipped
 * @param skippedLines counts all such lines
 */
public record SacctTrace(List<RecordedJob> jobs, int leftOut, Optional<String> unreadable, int skippedLines) {

    public static final String COMMAND = "TZ=UTC sacct -a -X -D -P -S now-30days"
            + " -o JobID,User,Account,Partition,QOS,Submit,Eligible,Start,End,Timelimit,AllocTRES,ReqTRES";

    /** Steps are skipped. A job that had not ended runs until the last time in the file. */
    public static SacctTrace read(Path file, TraceBounds bounds) throws IOException {
        try {
            return new SacctReader().read(file, bounds);
        } catch (TraceException unusable) {
            throw new TraceException(unusable.getMessage() + "; write the file with: " + COMMAND);
        }
    }

    /**
     * Returns the jobs with the window that the file covers. sacct lists the jobs that had not ended at the start of its window,
     * which is just before the first end in the file. If any job waited before then although there seems to be room, the file lacks
     * the jobs that ended earlier.
     */
    public Recording recording(List<NodeSpec> nodes, boolean countsMemory) {
        long firstEnd = jobs.stream()
                .filter(RecordedJob::started)
                .mapToLong(job -> job.start() + job.run())
                .min()
                .orElseThrow();
        boolean lacksEarlierJobs =
                UnexplainedWaits.of(jobs, nodes, countsMemory, 0).firstMillis() < firstEnd;
        return Recording.untilLastArrival(
                jobs, lacksEarlierJobs ? firstEnd : jobs.get(0).eligible());
    }

    /** Returns the part of the waiting time within the window that the file's jobs do not explain. */
    public double unexplainedShare(Recording recording, List<NodeSpec> nodes, boolean countsMemory) {
        return UnexplainedWaits.of(jobs, nodes, countsMemory, recording.fromMillis())
                .share();
    }
}

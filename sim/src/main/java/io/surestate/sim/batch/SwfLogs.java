package io.surestate.sim.batch;

import io.surestate.sim.swf.SwfJob;
import io.surestate.sim.swf.SwfReader;
import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntSupplier;

/** Takes the jobs of logs in Standard Workload Format by the rules of published experiments. */
public final class SwfLogs {
    /** What a run time that nobody knows counts as, in sequences. */
    private static final long RUN_UNKNOWN_SECONDS = 10;

    private static final String NO_REQUESTED_TIME = "no requested time";

    private SwfLogs() {}

    /**
     * Whole logs: processors as requested, else as allocated; run times are cut at the request; jobs that are too wide, did not run or asked for
     * no time are dropped. Where no job of the log asked for a time, each asked for what it took.
     *
     * @param procs of the machine; empty = as the log's header says
     */
    public static Workload whole(Path file, OptionalInt procs, TraceBounds bounds) throws IOException {
        try (SwfReader reader = SwfReader.open(file, bounds)) {
            JobLog.Builder asking = new JobLog.Builder();
            JobLog.Builder silent = new JobLog.Builder();
            SkippedJobs skipped = new SkippedJobs();
            for (Optional<SwfJob> job = reader.next(); job.isPresent(); job = reader.next()) {
                SwfJob it = job.get();
                int wide = it.processors() > 0 ? it.processors() : it.allocated();
                Optional<String> reason = skipReason(it, it.run(), wide, () -> processors(procs, reader, file));
                if (reason.isPresent()) {
                    skipped.add(it.id(), reason.get());
                } else if (it.submit() < 0) {
                    skipped.add(it.id(), "no submit time");
                } else if (it.seconds() > 0) {
                    asking.add(it.submit(), Math.min(it.run(), it.seconds()), it.seconds(), wide, it.user());
                } else {
                    skipped.add(it.id(), NO_REQUESTED_TIME);
                    silent.add(it.submit(), it.run(), it.run(), wide, it.user());
                }
            }
            boolean noRequests = asking.size() == 0;
            JobLog log = (noRequests ? silent : asking).build();
            List<String> notes = new ArrayList<>();
            if (noRequests) {
                skipped.remove(NO_REQUESTED_TIME);
                notes.add("no job asked for a time: each asks for exactly what it took");
            }
            notes.addAll(skipped.notes());
            return Workload.of(file, log, processors(procs, reader, file), skipped.count(), notes);
        }
    }

    /** For sequences: the greater of both numbers of processors; a time that was not asked for is what it took. */
    public static Workload forSequences(Path file, OptionalInt procs, TraceBounds bounds) throws IOException {
        try (SwfReader reader = SwfReader.open(file, bounds)) {
            JobLog.Builder jobs = new JobLog.Builder();
            SkippedJobs skipped = new SkippedJobs();
            for (Optional<SwfJob> job = reader.next(); job.isPresent(); job = reader.next()) {
                SwfJob it = job.get();
                long run = it.run() < 0 ? RUN_UNKNOWN_SECONDS : it.run();
                int wide = Math.max(it.allocated(), it.processors());
                Optional<String> reason = skipReason(it, run, wide, () -> processors(procs, reader, file));
                if (reason.isPresent()) {
                    skipped.add(it.id(), reason.get());
                } else {
                    jobs.add(Math.max(0, it.submit()), run, it.seconds() < 0 ? run : it.seconds(), wide, it.user());
                }
            }
            return Workload.of(file, jobs.build(), processors(procs, reader, file), skipped.count(), skipped.notes());
        }
    }

    private static Optional<String> skipReason(SwfJob job, long run, int processors, IntSupplier machineSize) {
        if (run <= 0 || processors <= 0) {
            return Optional.of((job.cancelled() ? "cancelled, " : "") + (run <= 0 ? "no run time" : "no processors"));
        }
        return processors > machineSize.getAsInt()
                ? Optional.of("more processors than the machine has")
                : Optional.empty();
    }

    private static int processors(OptionalInt procs, SwfReader reader, Path file) {
        return procs.orElseGet(
                () -> reader.maxProcs()
                        .orElseThrow(
                                () -> new TraceException(
                                        file
                                                + ": no MaxProcs or MaxNodes header (expected: one before the jobs, or the number given apart)")));
    }
}

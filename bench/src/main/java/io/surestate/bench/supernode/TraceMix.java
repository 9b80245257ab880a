package io.surestate.bench.supernode;

import io.surestate.bench.supernode.MixJob.Kind;
import io.surestate.sim.batch.JobLog;
import io.surestate.sim.batch.Workload;
import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceRow;
import io.surestate.sim.trace.TraceTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Repeats one of Microsoft's ElasticFlow traces, from a job that the seed chooses. The gaps between arrivals are scaled
 * to the load. A quarter of a round warms the cluster up, and one whole round is measured. Not thread-safe.
 */
final class TraceMix implements Mix {
    private static final String SUBMIT = "submission_time";
    private static final String DURATION = "duration";
    private static final String GPUS = "num_gpu";

    private final JobLog log;
    private final List<MixJob> jobs;
    private final long roundMillis;
    private final int first;
    private int next;

    TraceMix(JobLog log, Racks racks, double load, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int whole = racks.model().accelerators();
        this.log = log;
        this.jobs = IntStream.range(0, log.size())
                .mapToObj(index -> {
                    int gpus = log.processors(index);
                    Kind kind = gpus <= whole ? Kind.SINGLE : Kind.GANGS.get(random.nextInt(Kind.GANGS.size()));
                    return new MixJob(
                            kind, (gpus + whole - 1) / whole, Math.min(gpus, whole), 0, 1_000 * log.run(index));
                })
                .toList();
        this.roundMillis =
                (long) Math.ceil(jobs.stream().mapToDouble(MixJob::work).sum() / (load * racks.accelerators()));
        this.first = random.nextInt(log.size());
        this.next = first;
    }

    /** Reads a trace, whose times are seconds. It leaves out the jobs that did no work. */
    static JobLog read(Path file, Racks racks) throws IOException {
        JobLog.Builder log = new JobLog.Builder();
        try (TraceTable table = TraceTable.open(file, TraceBounds.ordinary(), SUBMIT, DURATION, GPUS)) {
            for (Optional<TraceRow> row = table.next(); row.isPresent(); row = table.next()) {
                long seconds = row.get().whole(DURATION, Integer.MAX_VALUE);
                int gpus = (int) row.get().whole(GPUS, racks.accelerators());
                if (seconds > 0 && gpus > 0) {
                    log.add(row.get().whole(SUBMIT), seconds, seconds, gpus, 0);
                }
            }
        }
        return Workload.of(file, log.build(), racks.accelerators(), 0, List.of())
                .log();
    }

    @Override
    public Arrival next() {
        int round = next / log.size();
        int index = next++ % log.size();
        double seconds = log.submit(log.size() - 1) - log.submit(0) + 1.0;
        return new Arrival(
                (long) (roundMillis * (round + (log.submit(index) - log.submit(first)) / seconds)), jobs.get(index));
    }

    @Override
    public long warmUpMillis() {
        return roundMillis / 4;
    }

    @Override
    public long endMillis() {
        return warmUpMillis() + roundMillis;
    }
}

package io.surestate.sim.demand;

import io.surestate.api.limits.DemandLimits;
import io.surestate.scheduler.demand.Backtest;
import io.surestate.scheduler.demand.HourlyUsage;
import io.surestate.scheduler.demand.UsageHistory;
import io.surestate.sim.batch.JobLog;
import io.surestate.sim.swf.SwfJob;
import io.surestate.sim.swf.SwfReader;
import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Tests the demand forecast on the processors that a log's jobs really held. Immutable. */
public final class LogBacktest {
    /** The users with the most processor time, who stand for tenants. */
    public static final int USERS = 10;

    private static final int UNTESTED_HOURS = 336;
    /** Has no common divisor with a week, so that all its hours are tested. */
    private static final int STEP_HOURS = 13;
    /** Twenty years. */
    private static final int HOURS_MAX = 175_320;

    private static final long HOUR_SECONDS = 3_600;

    /** Its submissions are the times at which the jobs started. */
    private final JobLog log;

    private final long firstHour;
    private final int hours;
    private final boolean hasWaits;

    private LogBacktest(JobLog log, int hours, boolean hasWaits) {
        this.log = log;
        this.firstHour = log.submit(0) / HOUR_SECONDS;
        this.hours = hours;
        this.hasWaits = hasWaits;
    }

    /**
     * Reads a log in Standard Workload Format.
     *
     * @throws TraceException the log is too short or too long
     */
    public static LogBacktest read(Path file, TraceBounds bounds) throws IOException {
        JobLog.Builder jobs = new JobLog.Builder();
        boolean hasWaits = false;
        try (SwfReader reader = SwfReader.open(file, bounds)) {
            for (Optional<SwfJob> next = reader.next(); next.isPresent(); next = reader.next()) {
                SwfJob job = next.get();
                int processors = job.allocated() > 0 ? job.allocated() : job.processors();
                if (job.submit() >= 0 && job.run() > 0 && processors > 0) {
                    hasWaits |= reader.waited() != SwfJob.UNKNOWN;
                    jobs.add(job.submit() + Math.max(0, reader.waited()), job.run(), job.run(), processors, job.user());
                }
            }
        }
        JobLog log = jobs.build();
        long hours = log.size() == 0 ? 0 : log.submit(log.size() - 1) / HOUR_SECONDS - log.submit(0) / HOUR_SECONDS;
        if (hours <= UNTESTED_HOURS || hours > HOURS_MAX) {
            throw new TraceException(
                    file + ": jobs of " + hours + " hours (expected: more than two weeks and at most 20 years)");
        }
        return new LogBacktest(log, (int) hours, hasWaits);
    }

    /** Otherwise each job is taken to start when it was submitted. */
    public boolean hasWaits() {
        return hasWaits;
    }

    public List<Backtest.Errors> ofCluster() {
        return new Backtest(DemandLimits.HORIZON_HOURS_MAX)
                .add(history(user -> true), UNTESTED_HOURS, STEP_HOURS)
                .errors();
    }

    /** Each user is forecast alone. Empty if the log names none. */
    public List<Backtest.Errors> ofUsers() {
        Map<Integer, Double> areas = new TreeMap<>();
        IntStream.range(0, log.size())
                .filter(job -> log.user(job) != SwfJob.UNKNOWN)
                .forEach(job -> areas.merge(log.user(job), (double) log.run(job) * log.processors(job), Double::sum));
        Backtest test = new Backtest(DemandLimits.HORIZON_HOURS_MAX);
        areas.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(USERS)
                .forEach(largest -> test.add(history(user -> user == largest.getKey()), UNTESTED_HOURS, STEP_HOURS));
        return test.errors();
    }

    private UsageHistory history(IntPredicate users) {
        HourlyUsage usage = new HourlyUsage(hours);
        long end = (firstHour + hours) * HOUR_SECONDS;
        for (int job = 0; job < log.size(); job++) {
            if (users.test(log.user(job))) {
                usage.add(
                        1_000 * log.submit(job),
                        1_000 * Math.min(end, log.submit(job) + log.run(job)),
                        log.processors(job));
            }
        }
        UsageHistory history = new UsageHistory(hours);
        usage.addTo(history, firstHour + hours);
        return history;
    }
}

package io.surestate.server.subsystem.monitoring;

import io.surestate.api.v1.SchedulerStatistics;
import io.surestate.server.metrics.Meters;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.server.subsystem.scheduling.SchedulerCounters;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/** Exports the scheduler's passes, starts and preemptions. A server counts only while it leads, so the series can be summed. Thread-safe. */
final class SchedulerMetrics implements SchedulerCounters.Observer {
    private static final double MICROS_PER_SECOND = 1e6;
    private static final List<Duration> WAIT_BUCKETS = List.of(
            Duration.ofMillis(100),
            Duration.ofSeconds(1),
            Duration.ofSeconds(10),
            Duration.ofMinutes(1),
            Duration.ofMinutes(5),
            Duration.ofMinutes(15),
            Duration.ofHours(1),
            Duration.ofHours(4),
            Duration.ofHours(12),
            Duration.ofDays(1),
            Duration.ofDays(3),
            Duration.ofDays(7));

    private final SchedulerCounters counters;
    private final BooleanSupplier leads;
    private final LongConsumer passTimes;
    private final LongConsumer waits;
    private final Runnable cutShortPasses;
    private final Runnable starts;
    private final Runnable preemptions;
    private final LongAdder examinedJobs = new LongAdder();
    private final LongAdder searchesMade = new LongAdder();

    private SchedulerMetrics(Meters meters, SchedulerCounters counters, BooleanSupplier leads) {
        this.counters = counters;
        this.leads = leads;
        passTimes = meters.histogram(Metric.SCHEDULER_PASS_DURATION);
        waits = meters.histogram(Metric.SCHEDULER_WAIT, WAIT_BUCKETS);
        cutShortPasses = meters.counter(Metric.SCHEDULER_PASSES_CUT_SHORT);
        starts = meters.counter(Metric.SCHEDULER_STARTS);
        preemptions = meters.counter(Metric.SCHEDULER_PREEMPTIONS);
    }

    static void export(Meters meters, SchedulerCounters counters, BooleanSupplier leads) {
        SchedulerMetrics metrics = new SchedulerMetrics(meters, counters, leads);
        counters.observe(metrics);
        meters.collect(metrics::sample);
    }

    @Override
    public void passEnded(long nanos, int jobsExamined, int searches, boolean cutShort) {
        passTimes.accept(nanos);
        examinedJobs.add(jobsExamined);
        searchesMade.add(searches);
        if (cutShort) {
            cutShortPasses.run();
        }
    }

    @Override
    public void jobStarted(OptionalLong waitMillis) {
        if (leads.getAsBoolean()) {
            starts.run();
            waitMillis.ifPresent(millis -> waits.accept(TimeUnit.MILLISECONDS.toNanos(millis)));
        }
    }

    @Override
    public void jobPreempted() {
        if (leads.getAsBoolean()) {
            preemptions.run();
        }
    }

    private void sample(Samples samples) {
        samples.add(Metric.SCHEDULER_JOBS_EXAMINED, examinedJobs.doubleValue());
        samples.add(Metric.SCHEDULER_SEARCHES, searchesMade.doubleValue());
        SchedulerStatistics now = leads.getAsBoolean() ? counters.read() : SchedulerStatistics.getDefaultInstance();
        samples.add(Metric.SCHEDULER_RUNNING_PASS, now.getRunningPassMicros() / MICROS_PER_SECOND);
        samples.add(Metric.SCHEDULER_JOBS_SET_ASIDE, now.getJobsSetAside());
    }
}

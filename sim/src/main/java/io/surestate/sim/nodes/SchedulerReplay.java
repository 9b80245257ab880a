package io.surestate.sim.nodes;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.Progress;
import io.surestate.sim.batch.JobLog;
import io.surestate.sim.batch.LogJobs;
import io.surestate.sim.batch.Measures;
import io.surestate.sim.batch.Replayed;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.sim.driver.ReplayHooks;
import io.surestate.sim.driver.SimulatedJob;
import io.surestate.sim.external.PlainNodes;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Replays a job log on the servers' scheduler, and measures it as the simple model does. Each processor or GPU of a job
 * is a task. All jobs have one tenant and one priority, so none is preempted. Single use.
 */
public final class SchedulerReplay implements ReplayHooks {
    private static final long SECOND_MILLIS = 1_000;

    /** The first job arrives at this time, since a timestamp of 0 means "never". */
    private static final long EPOCH_MILLIS = 3_600_000;

    private final JobLog log;
    private final VirtualCluster cluster;
    private final ReplayDriver driver;
    private final IntFunction<Job.Builder> form;
    private final Measures measures;
    private final Optional<GangMeasures> gangs;
    private int used;

    private SchedulerReplay(
            JobLog log,
            VirtualCluster cluster,
            int total,
            IntFunction<Job.Builder> form,
            Optional<GangMeasures> gangs) {
        this.log = log;
        this.cluster = cluster;
        this.form = form;
        this.gangs = gangs;
        this.measures = new Measures(log.size(), total);
        this.driver = new ReplayDriver(cluster, this);
    }

    /** Sets up a replay on this many cores, in nodes of one size. */
    public static SchedulerReplay onCores(JobLog log, int total, int perNode) {
        return new SchedulerReplay(
                log, PlainNodes.cluster(total, perNode, false), total, LogJobs::onCores, Optional.empty());
    }

    /** Sets up a replay on this many GPUs, in nodes of one size. */
    public static SchedulerReplay onGpus(JobLog log, int total, int perNode) {

        return new SchedulerReplay(
                log, PlainNodes.cluster(total, perNode, true), total, GangForm::onGpus, Optional.empty());
    }

    /** Sets up a replay on described nodes, which must be new and empty. */
    public static SchedulerReplay onNodes(JobLog log, GangCluster nodes, GangForm form) {
        int mostFree = nodes.mostFree(form.pack());
        return new SchedulerReplay(
                log,
                nodes.begin(),
                nodes.total(),
                size -> form.job("", nodes.kind(), size, mostFree).toBuilder(),
                Optional.of(GangMeasures.of(nodes, form)));
    }

    /**
     * Plays the whole log.
     *
     * @throws IllegalStateException a job does not fit on the empty cluster
     */
    public Replayed play(Progress progress) {
        for (int index = 0; index < log.size(); index++) {
            driver.advanceTo(EPOCH_MILLIS + (log.submit(index) - log.submit(0)) * SECOND_MILLIS);
            driver.submit(
                    LogJobs.complete(form.apply(log.processors(index)), index, log.user(index), log.requested(index)),
                    new Entry(index, progress));
        }
        driver.runWhile(() -> driver.scheduled() > 0);
        if (driver.waiting() > 0) {
            throw new IllegalStateException(driver.waiting() + " jobs do not fit on an empty cluster");
        }
        return measures.result();
    }

    /** Returns the placement metrics, if the nodes were described. */
    public Optional<GangOutcome> outcome() {
        return gangs.map(GangMeasures::outcome);
    }

    @Override
    public void afterPass() {
        measures.at(logSeconds(), driver.waiting(), used);
    }

    private long logSeconds() {
        return log.submit(0) + (cluster.timeMillis() - EPOCH_MILLIS) / SECOND_MILLIS;
    }

    private final class Entry implements SimulatedJob {
        private final int index;
        private final Progress progress;
        private List<String> nodes = List.of();

        Entry(int index, Progress progress) {
            this.index = index;
            this.progress = progress;
        }

        @Override
        public long start(GangPlacement gang) {
            nodes = GangMeasures.nodesByRank(gang);
            used += nodes.size();
            gangs.ifPresent(all -> all.started(nodes, logSeconds()));
            return log.run(index) * SECOND_MILLIS;
        }

        @Override
        public void ended() {
            used -= nodes.size();
            gangs.ifPresent(all -> all.ended(nodes, logSeconds()));
            measures.ended(log.submit(index), log.processors(index), logSeconds(), log.run(index));
            progress.done(1);
        }
    }
}

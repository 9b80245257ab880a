package io.surestate.sim.demand;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutTenant;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.Progress;
import io.surestate.sim.batch.JobLog;
import io.surestate.sim.batch.LogJobs;
import io.surestate.sim.batch.Workload;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.sim.driver.ReplayHooks;
import io.surestate.sim.driver.SimulatedJob;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Replays a log together with a periodic tenant on the servers' scheduler and state machine, with one node for each
 * processor. The scheduler runs whenever a job arrives or ends, and at least every hour. Single use.
 */
public final class PeriodicReplay implements ReplayHooks {
    /** Each processor is a node, and each job a gang. */
    public static final int PROCESSORS_MAX = 2_048;

    /** Of the periodic job in one replay. */
    public static final int RUNS_MAX = 100_000;

    private static final String PERIODIC = "periodic";
    private static final String OTHERS = "others";
    private static final long SECOND = 1_000;
    /** Timestamps of 0 mean "never". */
    private static final long EPOCH_MILLIS = 3_600 * SECOND;

    private static final long CORE_MILLI = 1_000;
    /** Shorter jobs count as this long in the bounded slowdown. */
    private static final double SHORT_SECONDS = 10;

    /**
     * What protects the periodic tenant.
     *
     * @param preemption whether the log's jobs borrow, so that it preempts them; otherwise they have a guarantee too
     */
    public record Setting(boolean preemption, boolean preallocation) {}

    private final VirtualCluster cluster = VirtualCluster.empty();
    private final ReplayDriver driver = new ReplayDriver(cluster, this);
    private final JobLog log;
    private final PeriodicTenant tenant;
    private final long[] arrivals;
    private final Progress progress;
    private final List<Double> periodicDelays = new ArrayList<>();
    private final List<Double> otherDelays = new ArrayList<>();
    private int nextJob;
    private int nextArrival;
    private double slowdowns;
    private int preemptions;
    private double lost;

    public PeriodicReplay(Workload workload, PeriodicTenant tenant, Setting setting, Progress progress) {
        this.log = workload.log();
        this.tenant = tenant;
        this.arrivals = tenant.arrivals(log.submit(0), log.submit(log.size() - 1));
        this.progress = progress;
        NodeSpec node = NodeSpec.newBuilder()
                .setMemoryBytes(1L << 30)
                .addNuma(NumaNode.newBuilder().addCoreIds(0))
                .build();
        IntStream.range(0, workload.processors()).forEach(number -> cluster.register("n" + number, node));
        create(PERIODIC, tenant.processors(), setting.preallocation());
        create(OTHERS, setting.preemption() ? 0 : workload.processors(), false);
    }

    private void create(String name, int guaranteed, boolean preallocate) {
        cluster.apply(Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder()
                        .setCreate(true)
                        .setTenant(TenantUpdate.newBuilder()
                                .setName(name)
                                .setPreallocate(preallocate)
                                .setGuaranteed(Quota.newBuilder().setCpuMillicores(guaranteed * CORE_MILLI)))));
    }

    public PeriodicOutcome play() {
        while (nextJob < log.size() || nextArrival < arrivals.length) {
            driver.advanceTo(Math.min(jobDue(), arrivalDue()));
            if (jobDue() <= arrivalDue()) {
                submit(OTHERS, log.user(nextJob), log.processors(nextJob), log.requested(nextJob), log.run(nextJob));
                nextJob++;
            } else {
                submit(PERIODIC, 0, tenant.processors(), tenant.limit(), tenant.run());
                nextArrival++;
            }
        }
        driver.runWhile(() -> driver.unfinished() > 0);
        return new PeriodicOutcome(
                PeriodicOutcome.Delays.of(periodicDelays),
                PeriodicOutcome.Delays.of(otherDelays),
                slowdowns / log.size(),
                preemptions,
                lost);
    }

    /** Pre-allocation needs its passes also while no job waits. */
    @Override
    public long wakeMillis(long proposed) {
        return driver.unfinished() == 0 ? Long.MAX_VALUE : cluster.timeMillis() + ReplayDriver.TICK_MILLIS;
    }

    private long jobDue() {
        return nextJob < log.size() ? EPOCH_MILLIS + log.submit(nextJob) * SECOND : Long.MAX_VALUE;
    }

    private long arrivalDue() {
        return nextArrival < arrivals.length ? EPOCH_MILLIS + arrivals[nextArrival] * SECOND : Long.MAX_VALUE;
    }

    private void submit(String owner, int user, int processors, long limit, long run) {
        Job job = LogJobs.complete(LogJobs.onCores(processors).setTenant(owner), nextJob + nextArrival, user, limit);
        long submitted = cluster.timeMillis();
        driver.submit(job, new SimulatedJob() {
            private long started;

            @Override
            public long start(GangPlacement gang) {
                started = cluster.timeMillis();
                return run * SECOND;
            }

            @Override
            public void preempted() {
                preemptions++;
                lost += (double) (cluster.timeMillis() - started) / SECOND * processors;
            }

            @Override
            public void ended() {
                measure(owner, (double) (started - submitted) / SECOND, (double) run);
            }
        });
    }

    private void measure(String owner, double delay, double ran) {
        if (owner.equals(PERIODIC)) {
            periodicDelays.add(delay);
        } else {
            otherDelays.add(delay);
            slowdowns += Math.max(1, (delay + ran) / Math.max(ran, SHORT_SECONDS));
            progress.done(1);
        }
    }
}

package io.surestate.sim.demand;

import io.surestate.api.GroupSize;
import io.surestate.api.Names;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutTenant;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.scheduler.virtual.VirtualScheduler;
import io.surestate.sim.Progress;
import io.surestate.sim.batch.JobLog;
import io.surestate.sim.batch.Workload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Replays a log together with a periodic tenant on the servers' scheduler and state machine, with one node for each
 * processor. The scheduler runs whenever a job arrives or ends, and at least every hour. Single use.
 */
public final class PeriodicReplay {
    /** Each processor is a node, and each job a gang. */
    public static final int PROCESSORS_MAX = 2_048;

    /** Of the periodic job in one replay. */
    public static final int RUNS_MAX = 100_000;

    private static final String PERIODIC = "periodic";
    private static final String OTHERS = "others";
    private static final long SECOND = 1_000;
    private static final long TICK_MILLIS = 3_600 * SECOND;
    /** Timestamps of 0 mean "never". */
    private static final long EPOCH_MILLIS = TICK_MILLIS;

    private static final long CORE_MILLI = 1_000;
    /** Shorter jobs count as this long in the bounded slowdown. */
    private static final double SHORT_SECONDS = 10;

    /**
     * What protects the periodic tenant.
     *
     * @param preemption whether the log's jobs borrow, so that it preempts them; otherwise they have a guarantee too
     */
    public record Setting(boolean preemption, boolean preallocation) {}

    private record Submission(long time, long run, Job job) {}

    private record Run(long end, String uid, long start, Submission submission) {}

    private final VirtualCluster cluster = VirtualCluster.empty();
    private final VirtualScheduler scheduler = new VirtualScheduler(cluster, new ClusterQueue(new SplittableRandom(1)));
    private final JobLog log;
    private final PeriodicTenant tenant;
    private final long[] arrivals;
    private final Progress progress;
    private final Map<String, Submission> live = new LinkedHashMap<>();
    private final Map<String, Run> running = new LinkedHashMap<>();
    private final TreeSet<Run> ends =
            new TreeSet<>(Comparator.comparingLong(Run::end).thenComparing(Run::uid));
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
        while (nextJob < log.size() || nextArrival < arrivals.length || !live.isEmpty()) {
            long next = Math.min(
                    Math.min(jobDue(), arrivalDue()),
                    ends.isEmpty() ? Long.MAX_VALUE : ends.first().end());
            long now = live.isEmpty() ? next : Math.min(next, cluster.timeMillis() + TICK_MILLIS);
            cluster.advance(now);
            while (!ends.isEmpty() && ends.first().end() <= now) {
                finish(ends.first());
            }
            for (; jobDue() <= now; nextJob++) {
                submit(OTHERS, log.user(nextJob), log.processors(nextJob), log.requested(nextJob), log.run(nextJob));
            }
            for (; arrivalDue() <= now; nextArrival++) {
                submit(PERIODIC, 0, tenant.processors(), tenant.limit(), tenant.run());
            }
            scheduler.settle(this::committing);
        }
        return new PeriodicOutcome(
                PeriodicOutcome.Delays.of(periodicDelays),
                PeriodicOutcome.Delays.of(otherDelays),
                slowdowns / log.size(),
                preemptions,
                lost);
    }

    private long jobDue() {
        return nextJob < log.size() ? EPOCH_MILLIS + log.submit(nextJob) * SECOND : Long.MAX_VALUE;
    }

    private long arrivalDue() {
        return nextArrival < arrivals.length ? EPOCH_MILLIS + arrivals[nextArrival] * SECOND : Long.MAX_VALUE;
    }

    private void submit(String owner, int user, int processors, long limit, long run) {
        Job.Builder job = Job.newBuilder()
                .setName("j" + (nextJob + nextArrival))
                .setTenant(owner)
                .setPrincipal("u" + user);
        job.getSpecBuilder()
                .setScheduler(Names.SCHEDULER_DEFAULT)
                .setType(JobType.JOB_TYPE_BATCH)
                .setTimeLimitMillis(limit * SECOND)
                .addGroupsBuilder()
                .setName("rank")
                .setCount(processors)
                .getResourcesBuilder()
                .setCpuMillicores(CORE_MILLI);
        Job submitted = cluster.submit(job.build());
        live.put(submitted.getUid(), new Submission(cluster.timeMillis(), run * SECOND, submitted));
    }

    private void committing(Plan plan) {
        long now = cluster.timeMillis();
        for (Job victim : scheduler.victims(plan)) {
            Run stopped = Objects.requireNonNull(running.remove(victim.getUid()));
            ends.remove(stopped);
            preemptions++;
            lost += (double) (now - stopped.start()) / SECOND * GroupSize.places(victim.getSpec());
        }
        for (GangPlacement gang : plan.getGangsList()) {
            Submission started = live.get(gang.getJobUid());
            if (started != null) {
                Run run = new Run(now + started.run(), gang.getJobUid(), now, started);
                running.put(run.uid(), run);
                ends.add(run);
            }
        }
    }

    private void finish(Run run) {
        ends.remove(run);
        running.remove(run.uid());
        live.remove(run.uid());
        cluster.finish(run.uid());
        double delay = (double) (run.start() - run.submission().time()) / SECOND;
        double ran = (double) run.submission().run() / SECOND;
        if (run.submission().job().getTenant().equals(PERIODIC)) {
            periodicDelays.add(delay);
        } else {
            otherDelays.add(delay);
            slowdowns += Math.max(1, (delay + ran) / Math.max(ran, SHORT_SECONDS));
            progress.done(1);
        }
    }
}

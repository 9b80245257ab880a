package io.surestate.sim.pool;

import io.surestate.api.Names;
import io.surestate.api.limits.PoolLimits;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeTemplate;
import io.surestate.api.v1.NumaNode;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PoolPhase;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PoolChange;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.ScalePool;
import io.surestate.log.v1.SuspectNode;
import io.surestate.scheduler.autoscale.Autoscaler;
import io.surestate.scheduler.autoscale.ExpectedDemand;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.scheduler.virtual.VirtualScheduler;
import io.surestate.sim.Progress;
import io.surestate.sim.batch.JobLog;
import io.surestate.sim.batch.Workload;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Replays a log on the servers' scheduler, autoscaler and state machine. Each processor of a job is a task, and nodes
 * are switched whole. The scheduler runs whenever a job or a node comes or goes, and at least every hour. Single use.
 */
public final class PoolReplay {
    /** From the decision to stop a node until it is off. */
    public static final Duration SHUTDOWN = Duration.ofSeconds(30);

    private static final String POOL = "pool";
    private static final long SECOND = 1_000;
    private static final long HOUR = 3_600 * SECOND;
    private static final long CORE_MILLI = 1_000;

    private record Event(long time, long order, Runnable work) {}

    private final VirtualCluster cluster = VirtualCluster.empty();
    private final ClusterQueue queue = ClusterQueue.withoutReasons(new SplittableRandom(1));
    private final VirtualScheduler scheduler = new VirtualScheduler(cluster, queue);
    private final Autoscaler autoscaler = new Autoscaler(ExpectedDemand.NONE);
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::order));

    /** The index in the log of each pending job, by uid. */
    private final Map<String, Integer> pending = new LinkedHashMap<>();

    private final JobLog log;
    private final int nodeProcessors;
    private final NodeSpec node;
    private final Optional<PoolSetting> setting;
    private final Progress progress;
    private long scheduled;
    private int finished;
    private long starts;
    private double poweredMillis;
    private double emptyMillis;
    private double heldProcessorMillis;
    private double waitedMillis;

    /** @param setting empty = all nodes are always on */
    public PoolReplay(Workload workload, int nodeProcessors, Optional<PoolSetting> setting, Progress progress) {
        this.log = workload.log();
        this.nodeProcessors = nodeProcessors;
        this.setting = setting;
        this.progress = progress;
        this.node = NodeSpec.newBuilder()
                .setMemoryBytes(1L << 30)
                .addNuma(NumaNode.newBuilder()
                        .addAllCoreIds(
                                IntStream.range(0, nodeProcessors).boxed().toList()))
                .build();
        int nodes = nodes(workload, nodeProcessors);
        cluster.advance(arrival(0));
        setting.ifPresentOrElse(
                pool -> create(pool, nodes),
                () -> IntStream.rangeClosed(1, nodes).forEach(number -> cluster.register("n" + number, node)));
    }

    /** Enough for the machine's processors. */
    public static int nodes(Workload workload, int nodeProcessors) {
        return (workload.processors() - 1) / nodeProcessors + 1;
    }

    private void create(PoolSetting pool, int nodes) {
        NodePool admitted = ResourceKinds.POOL.admit(NodePool.newBuilder()
                .setName(POOL)
                .setProvider("simulated")
                .setNodePrefix("n")
                .setMaximum(nodes)
                .setWarmReserve(pool.warmReserve())
                .setIdleTimeMillis(pool.idleTime().toMillis())
                .setBootTimeoutMillis(PoolLimits.TIME_MILLIS_MAX)
                .setTemplate(NodeTemplate.newBuilder().setCores(nodeProcessors).setMemoryBytes(node.getMemoryBytes()))
                .build());
        cluster.apply(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder().addResources(ResourceKinds.POOL.wrap(admitted))));
    }

    public PoolOutcome play() {
        at(arrival(0), () -> submit(0));
        long nextDecision = Long.MAX_VALUE;
        while (finished < log.size()) {
            long next = Math.min(
                    nextDecision,
                    events.isEmpty() ? Long.MAX_VALUE : events.element().time());
            advance(pending.isEmpty() ? next : Math.min(next, cluster.timeMillis() + HOUR));
            while (!events.isEmpty() && events.element().time() <= cluster.timeMillis()) {
                events.remove().work().run();
            }
            scheduler.settle(this::committing);
            nextDecision = setting.map(this::scale).orElse(Long.MAX_VALUE);
        }
        return new PoolOutcome(
                poweredMillis / HOUR,
                emptyMillis / poweredMillis,
                1 - heldProcessorMillis / (poweredMillis * nodeProcessors),
                waitedMillis / SECOND / log.size(),
                starts);
    }

    /** Timestamps of 0 mean "never". */
    private long arrival(int job) {
        return HOUR + log.submit(job) * SECOND;
    }

    private void at(long time, Runnable work) {
        events.add(new Event(time, scheduled++, work));
    }

    private void advance(long to) {
        long passed = to - cluster.timeMillis();
        for (NodeEntry entry : cluster.state().nodes()) {
            if (PoolMembers.phase(entry) != PoolPhase.POOL_PHASE_OFF) {
                poweredMillis += passed;
                emptyMillis += entry.allocations().isEmpty() ? passed : 0;
            }
        }
        cluster.advance(to);
    }

    private void submit(int index) {
        Job.Builder job = Job.newBuilder().setName("j" + index).setTenant("log").setPrincipal("u" + log.user(index));
        job.getSpecBuilder()
                .setScheduler(Names.SCHEDULER_DEFAULT)
                .setType(JobType.JOB_TYPE_BATCH)
                .setTimeLimitMillis(log.requested(index) * SECOND)
                .addGroupsBuilder()
                .setName("rank")
                .setCount(log.processors(index))
                .getResourcesBuilder()
                .setCpuMillicores(CORE_MILLI);
        pending.put(cluster.submit(job.build()).getUid(), index);
        if (index + 1 < log.size()) {
            at(arrival(index + 1), () -> submit(index + 1));
        }
    }

    private void committing(Plan plan) {
        for (GangPlacement gang : plan.getGangsList()) {
            String uid = gang.getJobUid();
            int index = Objects.requireNonNull(pending.remove(uid));
            waitedMillis += cluster.timeMillis() - arrival(index);
            heldProcessorMillis += (double) log.run(index) * SECOND * log.processors(index);
            at(cluster.timeMillis() + log.run(index) * SECOND, () -> {
                cluster.finish(uid);
                finished++;
                progress.done(1);
            });
        }
    }

    private long scale(PoolSetting pool) {
        Autoscaler.Decision decision = autoscaler.decide(Autoscaler.snapshot(queue), Map.of());
        for (ScalePool command : decision.commands()) {
            cluster.apply(Envelope.newBuilder().setScalePool(command));
            for (PoolChange change : command.getChangesList()) {
                if (change.getTo() == PoolPhase.POOL_PHASE_STARTING) {
                    starts++;
                    at(cluster.timeMillis() + pool.boot().toMillis(), () -> cluster.register(change.getNode(), node));
                } else {
                    at(cluster.timeMillis() + SHUTDOWN.toMillis(), () -> switchOff(change.getNode()));
                }
            }
        }
        return decision.nextMillis();
    }

    private void switchOff(String name) {
        NodeEntry entry = cluster.state().node(name).orElseThrow();
        cluster.apply(Envelope.newBuilder()
                .setSuspectNode(SuspectNode.newBuilder()
                        .setNode(name)
                        .setEpoch(entry.node().getStatus().getEpoch())));
        cluster.apply(Envelope.newBuilder()
                .setScalePool(ScalePool.newBuilder()
                        .setPool(POOL)
                        .addChanges(Autoscaler.change(entry, PoolPhase.POOL_PHASE_OFF))));
    }
}

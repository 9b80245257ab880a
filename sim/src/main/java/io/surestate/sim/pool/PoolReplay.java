package io.surestate.sim.pool;

import io.surestate.api.limits.PoolLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeTemplate;
import io.surestate.api.v1.PoolPhase;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PoolChange;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.ScalePool;
import io.surestate.log.v1.SuspectNode;
import io.surestate.scheduler.autoscale.Autoscaler;
import io.surestate.scheduler.autoscale.ExpectedDemand;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.Progress;
import io.surestate.sim.batch.JobLog;
import io.surestate.sim.batch.LogJobs;
import io.surestate.sim.batch.Workload;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.sim.driver.ReplayHooks;
import io.surestate.sim.external.PlainNodes;
import io.surestate.sim.nodes.GangForm;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Replays a log on the servers' scheduler, autoscaler and state machine. Each processor or GPU of a job is a task, and nodes
 * are switched whole. The scheduler runs whenever a job or a node comes or goes, and at least every hour. Single use.
 */
public final class PoolReplay implements ReplayHooks {
    /** From the decision to stop a node until it is off. */
    public static final Duration SHUTDOWN = Duration.ofSeconds(30);

    private static final String POOL = "pool";
    private static final long SECOND = 1_000;
    private static final long HOUR = 3_600 * SECOND;

    private final VirtualCluster cluster = VirtualCluster.empty();
    private final ReplayDriver driver = new ReplayDriver(cluster, this);
    private final Autoscaler autoscaler = new Autoscaler(ExpectedDemand.NONE);
    private final JobLog log;
    private final int nodeProcessors;
    private final NodeSpec node;
    private final IntFunction<Job.Builder> form;
    /** Holds the nodes that have run no job since their last start. */
    private final Set<String> unused = new HashSet<>();

    private final Optional<PoolSetting> setting;
    private final Progress progress;
    private long nextDecision = Long.MAX_VALUE;
    private long starts;
    private long usedStarts;
    private double poweredMillis;
    private double emptyMillis;
    private double heldProcessorMillis;
    private double waitedMillis;

    /**
     * Prepares a replay.
     *
     * @param gpus whether the processors of the log are GPUs
     * @param setting empty = all nodes are always on
     */
    public PoolReplay(
            Workload workload, int nodeProcessors, boolean gpus, Optional<PoolSetting> setting, Progress progress) {
        this.log = workload.log();
        this.nodeProcessors = nodeProcessors;
        this.setting = setting;
        this.progress = progress;
        this.node = PlainNodes.spec(nodeProcessors, 1L << 30, gpus ? nodeProcessors : 0, "");
        this.form = gpus ? GangForm::onGpus : LogJobs::onCores;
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
                .setTemplate(NodeTemplate.newBuilder()
                        .setCores(nodeProcessors)
                        .setGpus(node.getDevicesCount())
                        .setMemoryBytes(node.getMemoryBytes()))
                .build());
        cluster.apply(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder().addResources(ResourceKinds.POOL.wrap(admitted))));
    }

    public PoolOutcome play() {
        for (int index = 0; index < log.size(); index++) {
            driver.advanceTo(arrival(index));
            submit(index);
        }
        driver.runWhile(() -> driver.unfinished() > 0);
        return new PoolOutcome(
                poweredMillis / HOUR,
                emptyMillis / poweredMillis,
                1 - heldProcessorMillis / (poweredMillis * nodeProcessors),
                waitedMillis / SECOND / log.size(),
                starts,
                starts - usedStarts);
    }

    /** Timestamps of 0 mean "never". */
    private long arrival(int job) {
        return HOUR + log.submit(job) * SECOND;
    }

    @Override
    public long wakeMillis(long proposed) {
        return Math.min(proposed, nextDecision);
    }

    @Override
    public void afterPass() {
        nextDecision = setting.map(this::scale).orElse(Long.MAX_VALUE);
    }

    @Override
    public void elapsing(long millis) {
        for (NodeEntry entry : cluster.state().nodes()) {
            if (PoolMembers.phase(entry) != PoolPhase.POOL_PHASE_OFF) {
                poweredMillis += millis;
                emptyMillis += entry.allocations().isEmpty() ? millis : 0;
            }
        }
    }

    private void submit(int index) {
        Job job = LogJobs.complete(form.apply(log.processors(index)), index, log.user(index), log.requested(index));
        driver.submit(job, gang -> {
            waitedMillis += cluster.timeMillis() - arrival(index);
            heldProcessorMillis += (double) log.run(index) * SECOND * log.processors(index);
            gang.getPlacementsList().forEach(task -> usedStarts += unused.remove(task.getNode()) ? 1 : 0);
            progress.done(1);
            return log.run(index) * SECOND;
        });
    }

    private long scale(PoolSetting pool) {
        Autoscaler.Decision decision = autoscaler.decide(Autoscaler.snapshot(driver.queue()), Map.of());
        for (ScalePool command : decision.commands()) {
            cluster.apply(Envelope.newBuilder().setScalePool(command));
            for (PoolChange change : command.getChangesList()) {
                if (change.getTo() == PoolPhase.POOL_PHASE_STARTING) {
                    starts++;
                    unused.add(change.getNode());
                    driver.at(
                            cluster.timeMillis() + pool.boot().toMillis(),
                            () -> cluster.register(change.getNode(), node));
                } else {
                    driver.at(cluster.timeMillis() + SHUTDOWN.toMillis(), () -> switchOff(change.getNode()));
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

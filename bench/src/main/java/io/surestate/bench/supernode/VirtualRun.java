package io.surestate.bench.supernode;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.StatusReport;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.ReportTasks;
import io.surestate.manifest.hardware.FakeNodes;
import io.surestate.scheduler.classify.StatedTypes;
import io.surestate.scheduler.classify.TypeClassifier;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.server.subsystem.job.JobSubmissions;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.sim.driver.ReplayHooks;
import io.surestate.sim.driver.SimulatedJob;
import io.surestate.sim.external.ExternalScheduler;
import io.surestate.sim.site.Site;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Plays a mix on the servers' admission, scheduler and ledger in virtual time. Single use. */
final class VirtualRun implements ReplayHooks {
    /** The run begins at this time, since a timestamp of 0 means "never". */
    static final long EPOCH_MILLIS = Duration.ofHours(1).toMillis();

    private static final long REFILL_MILLIS = Duration.ofMinutes(15).toMillis();
    private static final long REPAIR_MILLIS = Duration.ofHours(4).toMillis();

    private final Scenario scenario;
    private final Racks racks;
    private final Mix mix;
    private final List<Node> nodes;
    private final VirtualCluster cluster;
    private final ReplayDriver driver;
    private final Packing packing;
    private final Set<Program> elastic = new LinkedHashSet<>();
    private final SplittableRandom limits;
    private final SplittableRandom failures;
    private final SplittableRandom tenants;
    private Operator operator = Operator.NONE;
    private int interruptions;
    private int submitted;
    private boolean failing;

    VirtualRun(Scenario scenario, Mix mix, long seed) {
        this(scenario, mix, seed, QueueOrder.AREA_LEARNED);
    }

    VirtualRun(Scenario scenario, Mix mix, long seed, QueueOrder order) {
        this.scenario = scenario;
        this.racks = scenario.racks();
        this.mix = mix;
        this.nodes = racks.withFewCores();
        this.cluster = new Site(nodes, scenario.tenants().objects(racks), List.of(), true)
                .with(scenario.rules())
                .build();
        cluster.advance(EPOCH_MILLIS);
        this.driver =
                new ReplayDriver(cluster, ClusterQueue.replaying(new SplittableRandom(1), order, Backfill.EASY), this);
        this.packing = new Packing(racks, mix.warmUpMillis());
        this.limits = new SplittableRandom(seed).split();
        this.failures = limits.split();
        this.tenants = new SplittableRandom(~seed);
    }

    /** Lets an operator act during the run. The caller does so before it plays. */
    void operateBy(Operator acting) {
        operator = acting;
        acting.begin(cluster, driver);
    }

    /** Returns how often a job was stopped before its end. */
    int interruptions() {
        return interruptions;
    }

    /** Plays the mix on the user's scheduler that this command line starts. */
    Packing play(long endMillis, String command) {
        try (ExternalScheduler scheduler = new ExternalScheduler(command, cluster)) {
            driver.delegateTo(scheduler);
            return play(endMillis);
        }
    }

    Packing play(long endMillis) {
        for (int node = 0; scenario.failureDays() > 0 && node < nodes.size(); node++) {
            scheduleFailure(node);
        }
        if (scenario.saturated()) {
            saturate(endMillis);
        } else {
            for (Mix.Arrival next = mix.next(); next.millis() < endMillis; next = mix.next()) {
                advanceTo(next.millis());
                submit(next.job());
            }
        }
        driver.advanceTo(EPOCH_MILLIS + endMillis);
        return packing;
    }

    private void saturate(long endMillis) {
        for (long now = 0; now < endMillis; now += REFILL_MILLIS) {
            int missing = racks.accelerators() - packing.waiting();
            advanceTo(now);
            while (missing > 0) {
                MixJob job = mix.next().job();
                submit(job);
                missing -= job.accelerators();
            }
            driver.pass();
        }
    }

    /** Waiting jobs get what has just been freed before new ones arrive, as on a server. */
    private void advanceTo(long millis) {
        if (EPOCH_MILLIS + millis > cluster.timeMillis()) {
            driver.advanceTo(EPOCH_MILLIS + millis);
            driver.pass();
        }
    }

    private void submit(MixJob job) {
        long limit = scenario.limits().millis(job, limits);
        Job.Builder request = job.request("j" + submitted++, racks.model(), limit).toBuilder();
        if (scenario.tenants().isElastic(job)) {
            // The limit suffices at the least size.
            request.getSpecBuilder()
                    .setTimeLimitMillis(2 * limit)
                    .getGroupsBuilder(0)
                    .setMinCount((job.nodes() + 1) / 2);
        }
        driver.submit(
                admit(cluster, request.build(), scenario.tenants().draw(tenants)), new Program(packing.submit(job)));
    }

    /** Completes a job as a server does. */
    static Job admit(VirtualCluster cluster, Job request, String tenant) {
        Job valid = JobSubmissions.withDefaults(cluster.state(), JobSubmissions.admit(request, tenant, "bench"));
        Job.Builder classified = valid.toBuilder();
        classified.getSpecBuilder().setClassification(TypeClassifier.classify(valid, new StatedTypes()));
        return classified.build();
    }

    private void scheduleFailure(int node) {
        long meanMillis = Duration.ofDays(scenario.failureDays()).toMillis();
        long at = cluster.timeMillis() + (long) (failures.nextExponential() * meanMillis);
        driver.at(at, () -> {
            packing.setDown(node, true);
            failing = true;
            driver.loseNode(FakeNodes.name(node));
            failing = false;
        });
        driver.at(at + REPAIR_MILLIS, () -> {
            packing.setDown(node, false);
            cluster.register(FakeNodes.name(node), nodes.get(node).getSpec());
            scheduleFailure(node);
        });
    }

    @Override
    public void elapsing(long millis) {
        packing.elapse(millis);
        operator.elapsing(millis);
    }

    @Override
    public void afterPass() {
        elastic.forEach(Program::followSize);
        operator.afterPass();
    }

    /** A job that loses a node waits again, and then does the rest of its work. One that is preempted repeats its unsaved work. */
    private final class Program implements SimulatedJob {
        private final Packing.Entry entry;
        private final RemainingWork progress;
        private String uid = "";
        private int run;
        private long step;

        Program(Packing.Entry entry) {
            this.entry = entry;
            this.progress = new RemainingWork(entry.job);
        }

        @Override
        public long start(GangPlacement gang) {
            uid = gang.getJobUid();
            entry.start(
                    gang.getPlacementsList().stream().map(Placement::getNode).toList());
            progress.start(cluster.timeMillis(), gang.getPlacementsCount());
            scheduleCheckpoint();
            if (!scenario.tenants().isElastic(entry.job)) {
                return progress.endMillis() - cluster.timeMillis();
            }
            elastic.add(this);
            scheduleEnd();
            return UNTIL_FINISHED;
        }

        @Override
        public void preempted() {
            interruptions++;
            if (failing) {
                progress.stop(cluster.timeMillis());
            } else {
                progress.preempt(cluster.timeMillis());
            }
            leave();
            entry.enqueue();
        }

        @Override
        public void ended() {
            progress.stop(cluster.timeMillis());
            leave();
        }

        private void leave() {
            run++;
            elastic.remove(this);
            entry.stop();
            packing.lose(progress.takeLoss());
        }

        void followSize() {
            List<String> held = allocations().stream().map(Allocation::getNode).toList();
            if (!held.isEmpty() && held.size() != progress.tasks()) {
                entry.resize(held);
                progress.resize(cluster.timeMillis(), held.size());
                scheduleEnd();
            }
        }

        private void scheduleEnd() {
            inThisRun(progress.endMillis(), () -> {
                if (progress.endMillis() <= cluster.timeMillis()) {
                    driver.finish(uid);
                }
            });
        }

        private void scheduleCheckpoint() {
            long interval = scenario.tenants().checkpointMillis();
            if (interval > 0) {
                inThisRun(cluster.timeMillis() + interval, () -> {
                    progress.save(cluster.timeMillis());
                    step++;
                    allocations().forEach(this::reportCheckpoint);
                    scheduleCheckpoint();
                });
            }
        }

        private void reportCheckpoint(Allocation held) {
            NodeStatus node =
                    cluster.state().node(held.getNode()).orElseThrow().node().getStatus();
            StatusReport.Builder report = StatusReport.newBuilder()
                    .setNodeEpoch(node.getEpoch())
                    .setSequence(node.getReportSequence() + 1)
                    .addTasks(TaskReport.newBuilder()
                            .setAllocationId(held.getId())
                            .setEpoch(held.getEpoch())
                            .setTask(held.getTask())
                            .setState(TaskState.TASK_STATE_RUNNING)
                            .setCheckpointStep(step));
            cluster.apply(Envelope.newBuilder()
                    .setReportTasks(
                            ReportTasks.newBuilder().setNode(held.getNode()).setReport(report)));
        }

        private void inThisRun(long millis, Runnable work) {
            int scheduled = run;
            driver.at(millis, () -> {
                if (run == scheduled) {
                    work.run();
                }
            });
        }

        private List<Allocation> allocations() {
            return JobFacts.allocations(
                    cluster.state(), cluster.state().job(uid).orElseThrow());
        }
    }
}

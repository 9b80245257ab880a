package io.surestate.bench.supernode;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Placement;
import io.surestate.manifest.hardware.FakeNodes;
import io.surestate.scheduler.classify.StatedTypes;
import io.surestate.scheduler.classify.TypeClassifier;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.server.subsystem.job.JobSubmissions;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.sim.driver.ReplayHooks;
import io.surestate.sim.driver.SimulatedJob;
import io.surestate.sim.external.ExternalScheduler;
import io.surestate.sim.site.Site;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** Plays a mix on the servers' admission, scheduler and ledger in virtual time. Single use. */
final class VirtualRun implements ReplayHooks {
    /** The run begins at this time, since a timestamp of 0 means "never". */
    private static final long EPOCH_MILLIS = Duration.ofHours(1).toMillis();

    private static final long REFILL_MILLIS = Duration.ofMinutes(15).toMillis();
    private static final long REPAIR_MILLIS = Duration.ofHours(4).toMillis();

    private final Scenario scenario;
    private final Racks racks;
    private final Mix mix;
    private final List<Node> nodes;
    private final VirtualCluster cluster;
    private final ReplayDriver driver;
    private final Packing packing;
    private final StatedTypes statedTypes = new StatedTypes();
    private final SplittableRandom limits;
    private final SplittableRandom failures;
    private int submitted;

    VirtualRun(Scenario scenario, Mix mix, long seed) {
        this.scenario = scenario;
        this.racks = scenario.racks();
        this.mix = mix;
        this.nodes = racks.withFewCores();
        this.cluster = new Site(nodes, scenario.rules(), List.of(), true).build();
        cluster.advance(EPOCH_MILLIS);
        this.driver = new ReplayDriver(cluster, this);
        this.packing = new Packing(racks, mix.warmUpMillis());
        this.limits = new SplittableRandom(seed).split();
        this.failures = limits.split();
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
        Job request =
                job.request("j" + submitted++, racks.model(), scenario.limits().millis(job, limits));
        Job valid = JobSubmissions.withDefaults(cluster.state(), JobSubmissions.admit(request, "default", "bench"));
        Job.Builder classified = valid.toBuilder();
        classified.getSpecBuilder().setClassification(TypeClassifier.classify(valid, statedTypes));
        driver.submit(classified.build(), new Program(packing.submit(job)));
    }

    private void scheduleFailure(int node) {
        long meanMillis = Duration.ofDays(scenario.failureDays()).toMillis();
        long at = cluster.timeMillis() + (long) (failures.nextExponential() * meanMillis);
        driver.at(at, () -> {
            packing.setDown(node, true);
            driver.loseNode(FakeNodes.name(node));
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
    }

    /** A job that loses a node waits again, and then does the rest of its work. */
    private final class Program implements SimulatedJob {
        private final Packing.Entry entry;
        private long restMillis;
        private long startMillis;

        Program(Packing.Entry entry) {
            this.entry = entry;
            this.restMillis = entry.job.runMillis();
        }

        @Override
        public long start(GangPlacement gang) {
            entry.start(
                    gang.getPlacementsList().stream().map(Placement::getNode).toList());
            startMillis = cluster.timeMillis();
            return restMillis;
        }

        @Override
        public void preempted() {
            restMillis -= cluster.timeMillis() - startMillis;
            entry.stop();
            entry.enqueue();
        }

        @Override
        public void ended() {
            entry.stop();
        }
    }
}

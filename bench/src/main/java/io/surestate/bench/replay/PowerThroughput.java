package io.surestate.bench.replay;

import io.surestate.api.Names;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.PowerBudget;
import io.surestate.api.v1.Resources;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.scheduler.power.PowerPlanner;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.sim.driver.ReplayHooks;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Runs the servers' queue, ledger and power planner in virtual time, with GPUs that follow measured curves. */
@Command(
        name = "PowerThroughput",
        description = "Work done under a power budget with caps, beside admission by nameplate.")
public final class PowerThroughput implements Callable<Integer> {
    private static final int NODES = 8;
    private static final int GPUS = 8;
    private static final int BASE_WATTS = 600;
    private static final int BACKLOG = 16;
    private static final long STEP_MILLIS = 10_000;
    private static final long RUN_MILLIS = 8 * 3_600_000;

    @Parameters(index = "0", paramLabel = "CSV", description = "A summary_power file of the Zeus project.")
    private Path file = Path.of("");

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PERCENT",
            description = "The budget, of peak power. Default: 70.")
    private int percent = 70;

    @Override
    public Integer call() throws IOException {
        List<PowerCurve> curves = PowerCurve.read(file);
        long peak = NODES * (BASE_WATTS + GPUS * curves.get(0).points().lastKey());
        double unlimited = new Run(curves, peak, false).print("no budget", 0);
        new Run(curves, peak * percent / 100, false).print("nameplate", unlimited);
        new Run(curves, peak * percent / 100, true).print("caps", unlimited);
        return 0;
    }

    /** A queue that is never empty, of jobs with 1 to 8 GPUs and 10 to 60 minutes of work. */
    private static final class Run {
        private final VirtualCluster cluster = VirtualCluster.empty();
        private final ReplayDriver driver = new ReplayDriver(cluster, ReplayHooks.NONE);
        private final PowerPlanner planner = new PowerPlanner();
        private final Random random = new Random(1);
        private final Map<String, PowerCurve> curveOf = new TreeMap<>();
        private final Map<String, Double> millisLeft = new TreeMap<>();
        private final List<PowerCurve> curves;
        private final boolean cappable;
        private double gpuMillis;
        private double mostWatts;
        private double wattMillis;
        private long mostExcess = Long.MIN_VALUE;

        Run(List<PowerCurve> curves, long budget, boolean cappable) {
            this.curves = curves;
            this.cappable = cappable;
            NodeSpec.Builder node = NodeSpec.newBuilder().setMemoryBytes(1L << 40);
            node.getPowerBuilder().setBaseWatts(BASE_WATTS);
            node.addNumaBuilder().addCoreIds(0);
            IntStream.range(0, GPUS)
                    .forEach(ordinal -> node.addDevicesBuilder()
                            .setOrdinal(ordinal)
                            .setKind(DeviceKind.DEVICE_KIND_GPU)
                            .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY)
                            .setMinWatts(curves.get(0).points().firstKey())
                            .setMaxWatts(curves.get(0).points().lastKey()));
            IntStream.range(0, NODES).forEach(number -> cluster.register("n" + number, node.build()));
            cluster.apply(Envelope.newBuilder()
                    .setPutResources(PutResources.newBuilder()
                            .addResources(ConfigResource.newBuilder()
                                    .setBudget(PowerBudget.newBuilder()
                                            .setName("all")
                                            .setLimitWatts(budget)))));
        }

        /** Returns the work done, in GPUs at full speed. */
        double print(String name, double unlimited) {
            for (long now = STEP_MILLIS; now <= RUN_MILLIS; now += STEP_MILLIS) {
                driver.advanceTo(now);
                while (cluster.state().pending().size() < BACKLOG) {
                    submit();
                }
                driver.pass();
                adjust(now);
                work();
            }
            double gpus = gpuMillis / RUN_MILLIS;
            System.out.printf(
                    Locale.ROOT,
                    "%-10s work of %.1f GPUs (%.1f %%), %.0f Wh for an hour of one; at most %.0f W drawn of %d W; charged beyond the budget: %d W%n",
                    name,
                    gpus,
                    unlimited == 0 ? 100 : 100 * gpus / unlimited,
                    wattMillis / gpuMillis,
                    mostWatts,
                    budget().total(),
                    Math.max(0, mostExcess));
            return gpus;
        }

        private DomainAmount budget() {
            return cluster.state().domains().all().iterator().next();
        }

        private void submit() {
            long millis = random.nextLong(600_000, 3_600_000);
            Job.Builder job = Job.newBuilder().setName("j" + curveOf.size()).setTenant("default");
            Resources.Builder request = job.getSpecBuilder()
                    .setScheduler(Names.SCHEDULER_DEFAULT)
                    .setTimeLimitMillis(3 * millis)
                    .addGroupsBuilder()
                    .setName("main")
                    .setCount(1)
                    .getResourcesBuilder();
            request.addDevicesBuilder().setKind(DeviceKind.DEVICE_KIND_GPU).setCount(1 << random.nextInt(4));
            request.getPowerBuilder().setMinWatts(cappable ? 1 : 0);
            String uid = cluster.submit(job.build()).getUid();
            curveOf.put(uid, curves.get(random.nextInt(curves.size())));
            millisLeft.put(uid, (double) millis);
        }

        /** Agents confirm a cap one step after it was ordered. */
        private void adjust(long now) {
            ClusterState state = cluster.state();
            cluster.apply(Envelope.newBuilder()
                    .setAdjustPower(planner.plan(
                            state,
                            (node, id) -> OptionalLong.of(state.allocation(node, id)
                                    .orElseThrow()
                                    .getPowerCap()
                                    .getRevision()),
                            now)));
            mostExcess = Math.max(mostExcess, budget().excess());
        }

        private void work() {
            double watts = NODES * BASE_WATTS;
            for (Allocation task : cluster.state().nodes().stream()
                    .flatMap(node -> node.allocations().stream())
                    .toList()) {
                String uid = task.getTask().getJobUid();
                PowerCurve curve = Objects.requireNonNull(curveOf.get(uid));
                double done = Math.min(
                        millisLeft.getOrDefault(uid, 0.0),
                        STEP_MILLIS * curve.speed(task.getPowerCap().getWatts()));
                gpuMillis += done * task.getClaim().getDevicesCount();
                watts += curve.watts(task.getPowerCap().getWatts())
                        * task.getClaim().getDevicesCount();
                if (millisLeft.merge(uid, -done, Double::sum) <= 0) {
                    cluster.finish(uid);
                }
            }
            mostWatts = Math.max(mostWatts, watts);
            wattMillis += watts * STEP_MILLIS;
        }
    }
}

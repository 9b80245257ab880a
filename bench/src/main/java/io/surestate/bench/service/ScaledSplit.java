package io.surestate.bench.service;

import io.surestate.api.limits.ServiceLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskState;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.server.subsystem.job.JobAdmission;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.sim.driver.ReplayHooks;
import java.util.stream.IntStream;

/**
 * A service that scales, beside an elastic training job of lower priority, on the servers' planner, queue and ledger. In place of agents,
 * it starts tasks at once, reports a replica ready after the load time, and reads the gauge once in each probe period. Single use.
 */
final class ScaledSplit implements Split {
    private static final String SERVICE = "chat";

    /** How often the planner and the queue run. */
    private static final long PASS_MILLIS = 1_000;

    private final VirtualCluster cluster = VirtualCluster.empty();
    private final ReplayDriver driver = new ReplayDriver(cluster, ReplayHooks.NONE);
    private final SimulatedReplicas service;
    private final String training;
    private Shares shares = new Shares(0, 0, 0);
    private long sinceMillis;

    /** Begins with this many ready replicas. */
    ScaledSplit(int replicas, Assumptions assumed) {
        IntStream.range(0, assumed.nodes)
                .forEach(number ->
                        cluster.register("n" + number, SimulatedReplicas.node().build()));
        service = new SimulatedReplicas(
                cluster, (replica, task, now) -> new SimulatedReplicas.Start(now, now + 1_000L * assumed.loadSeconds));
        service.apply(SERVICE, SimulatedReplicas.group(assumed.gpus), replicas, assumed);
        training = submitTraining(cluster, assumed);
        long deadline = 1_000L * assumed.loadSeconds + ServiceLimits.STARTUP_TIMEOUT_MILLIS_DEFAULT;
        while (step(0).ready() < replicas) {
            if (cluster.timeMillis() > deadline) {
                throw new BenchmarkFailed("the first replicas did not become ready");
            }
        }
        service.apply(SERVICE, SimulatedReplicas.group(assumed.gpus), 1, assumed);
    }

    /** Submits an elastic gang that takes whatever services leave, and returns its uid. */
    static String submitTraining(VirtualCluster cluster, Assumptions assumed) {
        Job.Builder job = Job.newBuilder().setName("train");
        job.getSpecBuilder()
                .setResizeTimeMillis(1_000L * assumed.resizeSeconds)
                .addGroups(SimulatedReplicas.group(assumed.gpus)
                        .setCount(assumed.places())
                        .setMinCount(1));
        return cluster.submit(JobAdmission.admit(job.build(), SimulatedReplicas.TENANT, "trainer"))
                .getUid();
    }

    @Override
    public Shares step(int load) {
        sinceMillis += RequestQueue.STEP_MILLIS;
        if (sinceMillis >= PASS_MILLIS) {
            sinceMillis = 0;
            shares = pass(load);
        }
        return shares;
    }

    private Shares pass(int load) {
        long now = cluster.timeMillis() + PASS_MILLIS;
        driver.advanceTo(now);
        if (now % ServiceLimits.PERIOD_MILLIS_DEFAULT == 0) {
            service.setGauge(SERVICE, load);
        }
        service.plan(now);
        driver.pass();
        cluster.start(training);
        service.run(now);
        return new Shares(
                service.ready(), service.placed(), (int) cluster.state().job(training).orElseThrow().tasks().stream()
                        .filter(task -> task.getState() == TaskState.TASK_STATE_RUNNING)
                        .count());
    }
}

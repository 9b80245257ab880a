package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.virtual.VirtualCluster;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/** Plays two hours of an overloaded site of four racks, with guarantees, a maintenance window, a lost node and jobs of many kinds. */
final class BusyRacks extends RackFixture {
    /** Holds a line for each plan. */
    final List<String> plans = new ArrayList<>();

    /** Holds a line for each job that waited at one of the moments at which the site was at rest. */
    final List<String> reasons = new ArrayList<>();

    private final Random random;

    BusyRacks(long seed, ClusterQueue queue) {
        random = new Random(seed);
        cluster = new TestCluster(VirtualCluster.empty(), queue);
        cluster.observer =
                plan -> plans.add(cluster.now() + " " + HexFormat.of().formatHex(plan.toByteArray()));
        racks("8888");
        for (int tenant = 0; tenant < 4; tenant++) {
            boolean limited = random.nextInt(4) == 0;
            cluster.tenant("t" + tenant, fields -> {
                fields.setGuaranteed(TestCluster.devices("gpu", 8L * random.nextInt(5)))
                        .setPreemptLowerPriority(random.nextBoolean());
                if (limited) {
                    fields.setMax(TestCluster.devices("gpu", 48));
                }
            });
        }
        cluster.starvationLimit(random.nextBoolean() ? 40 * MINUTE : 10 * HOUR);
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName("maintenance")
                .addAllNodes(List.of("d0", "d1", "d2"))
                .setStartMillis(TestCluster.START + HOUR)
                .setDurationMillis(20 * MINUTE));
    }

    BusyRacks play() {
        for (int step = 0; step < 40; step++) {
            for (int i = 0; i < 3; i++) {
                long limit = (5 + random.nextInt(60)) * MINUTE;
                cluster.submit(job(step + "-" + i, limit), random.nextLong(MINUTE, limit));
            }
            if (step == 25) {
                cluster.cluster.fence("a" + random.nextInt(8), "test");
                cluster.state()
                        .jobs()
                        .forEach(entry -> cluster.cluster.stop(entry.job().getUid()));
            }
            cluster.pass(3 * MINUTE);
            if (step % 10 == 9) {
                noteReasons();
            }
        }
        return this;
    }

    private void noteReasons() {
        var waits = cluster.queue.waits();
        cluster.state().pending().stream()
                .map(pending -> cluster.state().job(pending.uid()).orElseThrow().job())
                .forEach(job ->
                        reasons.add(job.getName() + " " + waits.waitReason(job).getCode() + " "
                                + waits.waitReason(job).getDetail() + " "
                                + waits.reason(job.getUid()).orElse("")));
    }

    private Job.Builder job(String name, long limit) {
        Job.Builder job = TestCluster.job("t" + random.nextInt(1 + random.nextInt(4)), name, 1, 4, limit);
        job.getSpecBuilder().setPriority(random.nextInt(6) / 5);
        TaskGroup.Builder group = group(job);
        group.getResourcesBuilder().setCpuMillicores(500L * random.nextInt(5));
        switch (random.nextInt(10)) {
            case 0, 1 -> group.getResourcesBuilder().getDevicesBuilder(0).setCount(1 + random.nextInt(2));
            case 2 ->
                group.getResourcesBuilder().getDevicesBuilder(0).setCount(1).setShareMilli(500);
            case 3 -> group.setCount(2 + random.nextInt(4));
            case 4 -> group.setCount(4 + random.nextInt(5)).getTopologyBuilder().setWithin("rack");
            case 5 -> group(sliced(job, 4)).setCount(4 * (1 + random.nextInt(3)));
            case 6 -> group.setCount(6).setMinCount(2);
            case 7 -> group.setCount(3).getTopologyBuilder().setSpread("rack");
            case 8 -> {
                job.getSpecBuilder().setType(JobType.JOB_TYPE_AI_TRAINING);
                group.setCount(2 + random.nextInt(3)).setSpares(random.nextInt(2));
            }
            default -> {
                TaskGroup.Builder head = group.clone().setName("head");
                head.getResourcesBuilder().clearDevices().setCpuMillicores(2_000);
                group.setCount(2);
                job.getSpecBuilder().addGroups(head);
            }
        }
        return job;
    }
}

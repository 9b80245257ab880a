package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.Quota;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.jobclass.ClassAdmission;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pass skips the jobs that it knows to be blocked, which saves work and changes no plan. */
class DeepQueueTest {
    private static final int WAITING = 600;

    private static void partition(TestCluster cluster, String limits) throws TextFormat.ParseException {
        JobClass partition = TextFormat.parse("name: 'p' is_default: true " + limits, JobClass.class);
        cluster.cluster.apply(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder()
                        .addResources(ResourceKinds.JOB_CLASS.wrap(ResourceKinds.JOB_CLASS.admit(partition)))));
    }

    private static Job.Builder admitted(TestCluster cluster, Job.Builder job) {
        return ClassAdmission.admit(cluster.state(), job.build()).toBuilder();
    }

    @ParameterizedTest
    @ValueSource(strings = {"nodes", "window", "quota", "jobs", "gpus", "infeasible"})
    void anEventCostsFewOffersWhateverBlocksTheQueue(String cause) throws TextFormat.ParseException {
        TestCluster cluster = new TestCluster().nodes(2, "h", 8);
        switch (cause) {
            case "quota" -> cluster.tenant("t", tenant -> tenant.setMax(TestCluster.devices("gpu", 8)));
            case "jobs" -> partition(cluster, "per_user {running_jobs: 1}");
            case "gpus" -> partition(cluster, "per_user {amounts {devices {name: 'gpu' amount: 8}}}");
            case "window" -> cluster.reserve(window(30 * HOUR));
            default -> {}
        }
        cluster.run(admitted(cluster, job("t", "running", 1, 8, 10 * HOUR)));
        cluster.run(admitted(cluster, job("u", "brief", 1, 1, HOUR).setPrincipal("ann")));
        if (cause.equals("nodes") || cause.equals("window")) {
            Job.Builder head = job("t", "head", 2, 8, HOUR);
            head.getSpecBuilder().setPriority(1);
            cluster.run(head);
        }
        for (int i = 0; i < WAITING; i++) {
            cluster.submit(admitted(
                    cluster, job("t", "j" + i, cause.equals("infeasible") ? 9 : 1, 2, 20 * HOUR + i * MINUTE)));
        }
        cluster.settle();
        long before = cluster.queue.offers();

        cluster.cluster.advance(cluster.now() + HOUR);
        cluster.cluster.finish(cluster.live("brief").getUid());
        cluster.settle();

        assertThat(cluster.runningNames()).containsExactly("running");
        assertThat(cluster.queue.offers() - before).isLessThan(10);
    }

    private static AdvanceReservation.Builder window(long after) {
        return AdvanceReservation.newBuilder()
                .setName("maintenance")
                .addNodes("h-0")
                .setStartMillis(TestCluster.START + after)
                .setDurationMillis(20 * MINUTE);
    }

    /** With these seeds, the offer of a blocked job has an effect: on what is reserved, and on who may preempt. */
    @ParameterizedTest
    @ValueSource(longs = {-50_880, -63, 0})
    void aBlockedJobIsStillOfferedWhereThatMatters(long seed) throws TextFormat.ParseException {
        aQueueThatOffersEveryJobMakesTheSamePlans(seed);
    }

    @Property(tries = 30, seed = "20261231")
    @Tag("scheduling")
    @Tag("smoke")
    void aQueueThatOffersEveryJobMakesTheSamePlans(@ForAll long seed) throws TextFormat.ParseException {
        Random random = new Random(seed);
        TestCluster skipping = new RandomWorkload(seed, random.nextBoolean()).cluster;
        if (Math.floorMod(seed, 4) >= 2) {
            // Without guarantees and priorities nobody preempts, and more is skipped.
            List.of("a", "b", "c", "org")
                    .forEach(name -> skipping.tenant(
                            name,
                            tenant -> tenant.setGuaranteed(Quota.getDefaultInstance())
                                    .setPreemptLowerPriority(false)));
        }
        skipping.starvationLimit(random.nextBoolean() ? 15 * MINUTE : 10 * HOUR);
        if (random.nextBoolean()) {
            skipping.reserve(window(30 * MINUTE));
        }
        if (random.nextBoolean()) {
            partition(
                    skipping,
                    "per_user {running_jobs: 3 amounts {devices {name: 'gpu' amount: 6}}} total {amounts {devices {name: 'gpu' amount: 10}}}");
        }
        TestCluster offering = new TestCluster(
                VirtualCluster.of(skipping.state()), new ClusterQueue(new SplittableRandom(1)).withMemory(Memory::off));
        for (int minute = 0; minute < 40; minute++) {
            for (int i = 0; i < 3; i++) {
                long limit = (2 + random.nextInt(30)) * MINUTE;
                String tenant = RandomWorkload.TENANTS.get(1 + random.nextInt(3));
                Job.Builder job = admitted(
                        skipping,
                        job(tenant, minute + "-" + i, 1 + random.nextInt(2), 1 + 2 * random.nextInt(2), limit)
                                .setPrincipal("u" + random.nextInt(2)));
                long run = random.nextLong(MINUTE, limit / 2 + 1);
                skipping.submit(job, run);
                offering.submit(job, run);
            }
            skipping.pass(MINUTE);
            offering.pass(MINUTE);
            assertThat(skipping.running()).isEqualTo(offering.running());
            assertThat(skipping.queue.reservations()).isEqualTo(offering.queue.reservations());
        }
    }
}

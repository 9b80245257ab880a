package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.PlaceGangRequest;
import io.surestate.api.v1.PlaceGangResponse;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.ClaimTurns;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Tick;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.virtual.BuiltinPlacer;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The jobs of an external scheduler that claims their turns, in the built-in queue. */
class ClaimedTurnsTest extends RackFixture {
    private static final int JOBS = 60;

    private static Job.Builder external(Job.Builder job) {
        job.getSpecBuilder().setScheduler("mine");
        return job;
    }

    private void claim(String name) {
        claim(name, "platform");
    }

    private void claim(String name, String principal) {
        cluster.cluster.apply(Envelope.newBuilder()
                .setPrincipal(principal)
                .setClaimTurns(ClaimTurns.newBuilder()
                        .setScheduler("mine")
                        .addClaim(cluster.live(name).getUid())));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void theSameJobsStartAtTheSameTimesWhicheverSchedulerHasThem(long seed) {
        List<Long> builtin = starts(seed, false);

        assertThat(builtin).doesNotContain(-1L).anyMatch(start -> start > JOBS * MINUTE);
        assertThat(starts(seed, true)).isEqualTo(builtin);
    }

    /** Three tenants with shares and a maximum submit small jobs and gangs that need a rack. */
    private List<Long> starts(long seed, boolean mixed) {
        cluster = new TestCluster();
        racks("88");
        cluster.tenant("t0", tenant -> tenant.setWeight(3));
        cluster.tenant("t1", tenant -> tenant.setMax(TestCluster.devices("gpu", 40)));
        Random random = new Random(seed);
        for (int number = 0; number < JOBS; number++) {
            boolean rack = random.nextInt(6) == 0;
            long limit = (5 + random.nextInt(60)) * MINUTE;
            Job.Builder job = TestCluster.job(
                    "t" + random.nextInt(3),
                    "j" + number,
                    rack ? 8 : 1 + random.nextInt(3),
                    rack ? 4 : 1 + random.nextInt(4),
                    limit);
            job.getSpecBuilder().setPriority(random.nextInt(2));
            boolean claims = random.nextBoolean() && mixed;
            if (rack) {
                sliced(job, 8);
            }
            cluster.submit(claims ? external(job) : job, limit * (1 + random.nextInt(4)) / 4);
            if (claims) {
                claim(job.getName());
            }
            cluster.pass(MINUTE);
        }
        cluster.pass(24 * HOUR);
        return IntStream.range(0, JOBS)
                .mapToObj(number -> cluster.startOf("j" + number))
                .toList();
    }

    @Test
    void aJobWithoutAClaimHoldsBackNothing() {
        racks("4");
        cluster.run(external(gang(8)));

        assertThat(run(TestCluster.job("t", "later", 4, 4, 0))).isEqualTo("aaaa");
    }

    @Test
    void aClaimPreemptsNothing() {
        racks("0");
        guarantee("owner", 32);
        cluster.submit(external(TestCluster.job("owner", "claims", 1, 4, HOUR)));
        claim("claims");

        cluster.pass(HOUR);
        assertThat(cluster.preemptions).isEmpty();

        finish("a3");
        assertThat(cluster.nodesOf("claims")).containsExactly("a3");
    }

    @Test
    void aBackfilledTurnLeavesTheReservationAsItIs() {
        racks("8");
        occupy("a0", 4, HOUR);
        Job.Builder head = TestCluster.job("t", "head", 8, 4, HOUR);
        head.getSpecBuilder().setPriority(1);
        cluster.run(head);
        cluster.submit(external(TestCluster.job("t", "short", 1, 4, MINUTE)));
        claim("short");
        cluster.submit(TestCluster.job("t", "long", 1, 4, 2 * HOUR));

        passWithoutAnswers(4_500);

        assertThat(cluster.live("short").getStatus().getTurn().getHold()).isNotEmpty();
        assertThat(cluster.nodesOf("long")).isEmpty();
        assertThat(cluster.queue.reservations().all().get(0).start()).isPresent();
    }

    /** Unlike {@link TestCluster#pass}, this leaves turns open, as they are until the external scheduler answers. */
    private void passWithoutAnswers(long millis) {
        for (long until = cluster.now() + millis; cluster.now() < until; cluster.cluster.advance(cluster.now() + 500)) {
            cluster.cluster.apply(Envelope.newBuilder().setTick(Tick.getDefaultInstance()));
            cluster.queue.follow(cluster.state(), cluster.now());
            cluster.state().jobs().forEach(entry -> cluster.queue.update(entry.job()));
            cluster.queue.plan(NodeSignals.NONE).ifPresent(plan -> {
                cluster.cluster.commit(plan);
                cluster.queue.follow(cluster.state(), cluster.now());
                cluster.queue.planned(plan, Collections.emptyMap());
            });
        }
    }

    private void claimTheClusterEightTimes() {
        racks("8");
        for (int number = 0; number < 8; number++) {
            cluster.submit(external(TestCluster.job("t", "j" + number, 8, 4, 0)));
            claim("j" + number);
        }
        passWithoutAnswers(1_000);
    }

    @Test
    void aSchedulerThatPlacesNothingHoldsOthersBackForOneTurn() {
        claimTheClusterEightTimes();
        cluster.submit(TestCluster.job("t", "small", 1, 1, 0));

        passWithoutAnswers(LedgerLimits.TURN_MILLIS);

        assertThat(cluster.nodesOf("small")).hasSize(1);
    }

    @Test
    void aMissedTurnGoesToAnotherSchedulerAtOnce() {
        claimTheClusterEightTimes();
        cluster.submit(external(TestCluster.job("t", "theirs", 1, 1, 0)));
        claim("theirs", "other");

        passWithoutAnswers(LedgerLimits.TURN_MILLIS);

        assertThat(cluster.live("theirs").getStatus().getTurn().getHold()).isNotEmpty();
    }

    @Test
    void theNextTurnFollowsAMissedOneIfNobodyElseWaits() {
        claimTheClusterEightTimes();
        passWithoutAnswers(LedgerLimits.TURN_MILLIS);
        cluster.cluster.apply(Envelope.newBuilder()
                .setCancelJob(CancelJob.newBuilder()
                        .setTenant("t")
                        .setJob(cluster.live("j0").getUid())));

        cluster.pass(MINUTE);

        assertThat(cluster.startOf("j1")).isEqualTo(LedgerLimits.TURN_MILLIS + MissedTurns.PAUSE_MILLIS);
    }

    @Test
    void thePlacerKeepsASchedulerOffTheReservationOfItsOwnGangOnly() {
        racks("8");
        occupy("a0", 4, HOUR);
        cluster.submit(external(TestCluster.job("t", "gang", 8, 4, HOUR)));
        claim("gang");
        cluster.submit(external(TestCluster.job("t", "own", 1, 4, 0)));
        Job.Builder foreign = TestCluster.job("t", "foreign", 1, 4, 0);
        foreign.getSpecBuilder().setScheduler("theirs");
        cluster.run(foreign);

        assertThat(place("own").getReason()).contains("gang");
        assertThat(place("foreign").hasGang()).isTrue();
    }

    private PlaceGangResponse place(String name) {
        return new BuiltinPlacer(NodeSignals.NONE, cluster.queue::reservations)
                .place(
                        cluster.state(),
                        cluster.now(),
                        PlaceGangRequest.newBuilder()
                                .setTenant("t")
                                .setJobUid(cluster.live(name).getUid())
                                .build());
    }
}

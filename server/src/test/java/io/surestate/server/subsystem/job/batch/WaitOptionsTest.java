package io.surestate.server.subsystem.job.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.WaitReasons;
import io.surestate.api.v1.WaitCode;
import io.surestate.log.v1.Envelope;
import io.surestate.server.fixture.BatchCluster;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Alternative, delayed and unsatisfiable dependencies, and minimum time limits, with the leader's controllers. */
class WaitOptionsTest {
    private static final long MINUTE = 60_000;

    private final BatchCluster cluster = new BatchCluster().node("n1", 4);

    @AfterEach
    void consistent() {
        cluster.assertConsistent();
    }

    private long limitOf(String job) {
        return cluster.job(job).getSpec().getTimeLimitMillis();
    }

    @ParameterizedTest
    @CsvSource({"true,RUNNING", "false,CANCELLED"})
    void ofAlternativesOneMustHold(boolean succeeds, String phase) {
        List.of("x", "y", "z").forEach(name -> cluster.submit(name, spec -> {}));
        cluster.submit(
                "next", spec -> spec.getDependenciesBuilder().setAny(true).addAllAfterOk(List.of("x", "y", "z")));

        cluster.fail("x");
        assertThat(cluster.phase("next")).isEqualTo("PENDING");
        if (succeeds) {
            cluster.succeed("y");
        } else {
            cluster.fail("y");
            cluster.fail("z");
        }

        assertThat(cluster.phase("next")).isEqualTo(phase);
    }

    @Test
    void aDelayCountsFromTheOtherStartAndSurvivesANewLeader() {
        cluster.submit("first", spec -> {});
        cluster.advanceSeconds(50);
        cluster.submit("next", spec -> spec.getDependenciesBuilder().addAfter("first+1"));
        cluster.advanceSeconds(8);
        cluster.newLeader();
        assertThat(cluster.phase("next")).isEqualTo("PENDING");

        cluster.advanceSeconds(3);

        assertThat(cluster.phase("next")).isEqualTo("RUNNING");
    }

    @Test
    void aJobThatAsksToStayPendingDoesSoWithoutFurtherEntries() {
        cluster.submit("first", spec -> {});
        cluster.submit(
                "next",
                spec -> spec.getDependenciesBuilder().setKeepPending(true).addAfterOk("first"));
        cluster.fail("first");
        long revision = cluster.job("next").getRevision();

        cluster.newLeader();
        cluster.advanceSeconds(3);

        assertThat(cluster.job("next").getRevision()).isEqualTo(revision);
        assertThat(WaitReasons.ofGate(cluster.job("next")))
                .contains(WaitReasons.of(WaitCode.WAIT_CODE_DEPENDENCY_NEVER_SATISFIED));
    }

    @Test
    void anElementWhoseCorrespondingOneFailedDoesNotBlockItsArray() {
        cluster.submit("a", spec -> spec.getArrayBuilder().setIndices("0-1"));
        cluster.submit("b", spec -> {
            spec.getArrayBuilder().setIndices("0-1").setMaxRunning(1);
            spec.getDependenciesBuilder().setKeepPending(true).addAfterCorresponding("a");
        });

        cluster.fail("a_0");
        cluster.succeed("a_1");

        assertThat(cluster.phase("b_0")).isEqualTo("PENDING");
        assertThat(cluster.running()).containsExactly("b_1");
    }

    @ParameterizedTest
    @CsvSource({"20,RUNNING,2", "100,FAILED,10"})
    void theLimitIsLoweredToMeetTheDeadline(long waitSeconds, String phase, long minutes) {
        cluster.submit("first", spec -> spec.getGroupsBuilder(0).setCount(4));
        cluster.submit(
                "next",
                spec -> spec.setTimeLimitMillis(10 * MINUTE)
                        .setMinTimeLimitMillis(MINUTE)
                        .setDeadlineMillis(cluster.inSeconds(150)));

        cluster.advanceSeconds(waitSeconds);
        cluster.succeed("first");

        assertThat(cluster.phase("next")).isEqualTo(phase);
        assertThat(limitOf("next")).isEqualTo(minutes * MINUTE);
    }

    @ParameterizedTest
    @CsvSource({"5,RUNNING,9", "11,PENDING,60"})
    void theLimitIsLoweredToBackfill(long least, String phase, long minutes) {
        cluster.submit("running", spec -> spec.setTimeLimitMillis(10 * MINUTE));
        cluster.submit(
                "head",
                spec -> spec.setPriority(1)
                        .setTimeLimitMillis(MINUTE)
                        .getGroupsBuilder(0)
                        .setCount(4));
        cluster.advanceSeconds(1);

        cluster.submit("filler", spec -> spec.setTimeLimitMillis(60 * MINUTE).setMinTimeLimitMillis(least * MINUTE));

        assertThat(cluster.phase("filler")).isEqualTo(phase);
        assertThat(limitOf("filler")).isEqualTo(minutes * MINUTE);
    }

    @Test
    void theLimitIsLoweredToEndBeforeAReservationButNotWithoutNeed() {
        Envelope.Builder reserve = Envelope.newBuilder();
        reserve.getCreateReservationBuilder()
                .getReservationBuilder()
                .setName("firmware")
                .addNodes("n1")
                .setStartMillis(cluster.inSeconds(1_830))
                .setDurationMillis(MINUTE);
        assertThat(cluster.run(reserve).hasRejected()).isFalse();

        cluster.submit("unlimited", spec -> spec.setMinTimeLimitMillis(MINUTE));
        cluster.submit("short", spec -> spec.setMinTimeLimitMillis(MINUTE).setTimeLimitMillis(20 * MINUTE));

        assertThat(cluster.running()).containsExactly("unlimited", "short");
        assertThat(List.of(limitOf("unlimited"), limitOf("short"))).containsExactly(30 * MINUTE, 20 * MINUTE);
    }
}

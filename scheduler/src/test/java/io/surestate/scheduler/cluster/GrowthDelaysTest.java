package io.surestate.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An elastic gang fills eight nodes, and jobs of higher priority come and go. */
class GrowthDelaysTest extends RackFixture {
    private static final long MINUTE = TestCluster.MINUTE;

    private void start(Consumer<JobSpec.Builder> more) {
        cluster.tenant("t", tenant -> tenant.setPreemptLowerPriority(true));
        racks("8");
        Job.Builder job = gang(8);
        group(job).setMinCount(1);
        more.accept(job.getSpecBuilder());
        cluster.run(job);
        cluster.pass(MINUTE);
    }

    /** Takes nodes for a minute, and returns the gang's size just afterwards. */
    private int borrow(int nodes) {
        Job.Builder urgent = TestCluster.job("t", "urgent", nodes, 4, 0);
        urgent.getSpecBuilder().setPriority(1);
        cluster.run(urgent);
        assertThat(sizeAfter(MINUTE)).isEqualTo(8 - nodes);
        finish("urgent");
        return sizeAfter(1_000);
    }

    private int sizeAfter(long millis) {
        cluster.pass(millis);
        return cluster.nodesOf("gang").size();
    }

    @ParameterizedTest
    @CsvSource({"1, 14", "4, 2"})
    void afterAGrowthInVainTheNextWaitsUntilItPaysForTwoRestarts(int nodes, int minutes) {
        start(spec -> {});
        assertThat(borrow(nodes)).isEqualTo(8);

        assertThat(borrow(nodes)).isEqualTo(8 - nodes);
        assertThat(sizeAfter(minutes * MINUTE - 3_000)).isEqualTo(8 - nodes);
        assertThat(sizeAfter(4_000)).isEqualTo(8);
    }

    @Test
    void nodesThatAreBorrowedAgainBeginTheirWaitAnew() {
        start(spec -> {});
        borrow(1);
        borrow(1);
        cluster.pass(10 * MINUTE);
        borrow(1);

        assertThat(sizeAfter(13 * MINUTE)).isEqualTo(7);
        assertThat(sizeAfter(2 * MINUTE)).isEqualTo(8);
    }

    @Test
    void rarePreemptionsDelayNothing() {
        start(spec -> {});
        borrow(1);
        cluster.pass(15 * MINUTE);

        assertThat(borrow(1)).isEqualTo(8);
    }

    @Test
    void aGangThatResizesForFreeAlwaysGrowsAtOnce() {
        start(spec -> spec.setResizeTimeMillis(0));
        borrow(1);

        assertThat(borrow(1)).isEqualTo(8);
    }

    @Test
    void aGangDoesNotGrowTooCloseToItsTimeLimit() {
        start(spec -> spec.setTimeLimitMillis(22 * MINUTE));
        borrow(1);
        borrow(1);

        assertThat(sizeAfter(17 * MINUTE)).isEqualTo(7);
    }

    @Test
    void aLostTaskIsReplacedAtOnce() {
        start(spec -> {});
        borrow(1);
        borrow(1);

        cluster.cluster.fence(cluster.nodesOf("gang").get(3), "lost");

        assertThat(sizeAfter(1_000)).isEqualTo(7);
    }
}

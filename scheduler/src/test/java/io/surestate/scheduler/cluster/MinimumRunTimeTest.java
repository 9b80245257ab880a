package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.devices;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a minimum run time delays a guarantee only for the borrowers that run already. */
class MinimumRunTimeTest extends RackFixture {
    @Test
    void aClaimWaitsForTheMinimumRunTime() {
        cluster.nodes(1, "h", 4);
        guarantee("t", 4);
        cluster.minimumRunTime(10 * MINUTE);
        cluster.run(job("guest", "borrower", 1, 4, 0));
        cluster.pass(MINUTE);
        cluster.run(job("t", "claim", 1, 4, 0));
        cluster.pass(HOUR);
        assertThat(cluster.startOf("claim")).isEqualTo(10 * MINUTE);
    }

    @Test
    void laterBorrowersDoNotProlongTheWaitForAMinimumRunTime() {
        cluster.nodes(3, "a", 4).tenant("t", tenant -> tenant.setGuaranteed(devices("gpu", 12)));
        cluster.minimumRunTime(15 * MINUTE);
        cluster.run(job("guest", "base", 1, 4, 5 * HOUR));
        cluster.run(gang(3));
        cluster.pass(1_000);
        for (int number = 0; number < 10; number++) {
            cluster.submit(job("guest", "later" + number, 1, 4, 8 * MINUTE));
            cluster.pass(4 * MINUTE);
        }
        cluster.pass(2 * HOUR);
        assertThat(cluster.startOf("later0")).isEqualTo(1_000);
        assertThat(cluster.startOf("gang")).isBetween(15 * MINUTE, 15 * MINUTE + 1_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 100, 1_000})
    void aBorrowerThatComesRightAfterAClaimStaysOffItsNodes(long later) {
        cluster.nodes(2, "a", 4).minimumRunTime(10 * MINUTE);
        guarantee("t", 8);
        cluster.run(job("guest", "first", 1, 4, 0));
        cluster.pass(MINUTE);
        cluster.run(job("guest", "large", 2, 4, 0));
        cluster.submit(gang(2));
        if (later > 0) {
            cluster.pass(later);
        }
        cluster.run(job("guest", "second", 1, 4, 0));
        cluster.pass(HOUR);
        assertThat(cluster.startOf("gang")).isEqualTo(10 * MINUTE);
    }

    @ParameterizedTest
    @CsvSource({"guest, gang", "t, borrower"})
    void aClaimGoesBeforeABorrowerOfHigherPriorityUnlessThatIsOfItsTenant(String tenant, String started) {
        cluster.nodes(2, "a", 4).minimumRunTime(10 * MINUTE);
        guarantee("t", 4);
        Job.Builder borrower = job(tenant, "borrower", 2, 4, 0);
        borrower.getSpecBuilder().setPriority(5);
        cluster.submit(borrower);
        cluster.run(gang(1));
        assertThat(cluster.runningNames()).containsExactly(started);
    }

    @Test
    void onlyWhatItsGuaranteeCoversPassesABorrower() {
        cluster.nodes(2, "a", 4).minimumRunTime(10 * MINUTE);
        guarantee("t", 4);
        Job.Builder borrower = job("guest", "borrower", 1, 4, 0);
        borrower.getSpecBuilder().setPriority(5);
        cluster.submit(borrower);

        cluster.run(elastic(1, gang(2)));

        assertThat(cluster.runningNames()).containsExactlyInAnyOrder("borrower", "gang");
    }

    @Test
    void shortBorrowersDoNotKeepAGangFromGrowingToItsGuarantee() {
        cluster.nodes(2, "a", 4).minimumRunTime(15 * MINUTE);
        guarantee("t", 8);
        cluster.run(job("guest", "first", 1, 4, 8 * MINUTE));
        cluster.run(elastic(1, gang(2)));
        IntStream.range(0, 5).forEach(at -> cluster.submit(job("guest", "later" + at, 1, 4, 8 * MINUTE)));
        cluster.pass(9 * MINUTE);
        assertThat(where("gang")).isEqualTo("aa");
        assertThat(cluster.preemptions).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, HOUR})
    void aGangGrowsWithinItsGuaranteeBeforeAnOlderOneBorrows(long minimumRunTime) {
        cluster.nodes(2, "a", 4).minimumRunTime(minimumRunTime);
        guarantee("guest", 8);
        guarantee("t", 8);
        cluster.run(elastic(1, job("guest", "older", 4, 4, 0)));
        cluster.run(elastic(1, gang(2)));
        cluster.nodes(1, "b", 4).pass(100);
        cluster.nodes(1, "c", 4).pass(MINUTE);
        assertThat(where("gang")).isEqualTo("bc");
        assertThat(cluster.preemptions).isEmpty();
    }
}

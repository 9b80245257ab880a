package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.GetHistoryReachRequest;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.SetHistoryLimitsRequest;
import io.surestate.api.v1.SetHistoryLimitsResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HistoryTest {
    private final FakeCluster cluster = new FakeCluster();

    @BeforeEach
    void fill() {
        status(HistoryLimits.newBuilder().setBytes(4L << 30));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void status(HistoryLimits.Builder limits) {
        cluster.alsoInStatus = GetStatusResponse.newBuilder()
                .setMeta(ClusterMeta.newBuilder()
                        .setFinishedJobs(77)
                        .setHistoryBytes(300L << 20)
                        .setHistoryLimits(limits))
                .build();
    }

    private CommandRun run(String... args) {
        return CommandRun.of(cluster, args);
    }

    @Test
    void showsWhatHistoryTakesAndItsLimits() {
        assertThat(run("cluster", "history").out()).containsSubsequence("77", "300Mi", "4Gi", "none");
        assertThat(run("status").out()).containsPattern("History: +300Mi of 4Gi");
    }

    @Test
    void theStatusSaysHowToLimitAClusterWithoutALimit() {
        status(HistoryLimits.newBuilder());
        assertThat(run("status").out())
                .contains("77 finished jobs, no size limit; to set one: ssctl cluster history --max-size 4Gi");
    }

    @Test
    void changesOnlyTheLimitThatIsGiven() {
        cluster.replies.put(SetHistoryLimitsRequest.class, SetHistoryLimitsResponse.getDefaultInstance());
        assertThat(run("cluster", "history", "--max-age", "90d").code()).isZero();
        assertThat(cluster.requests)
                .filteredOn(SetHistoryLimitsRequest.class::isInstance)
                .last()
                .isInstanceOfSatisfying(
                        SetHistoryLimitsRequest.class,
                        request -> assertThat(request.getLimits())
                                .isEqualTo(HistoryLimits.newBuilder()
                                        .setBytes(4L << 30)
                                        .setAgeMillis(90L * 24 * 3_600_000)
                                        .build()));
        assertThat(run("cluster", "history", "--max-size", "none").code()).isZero();
        assertThat(cluster.requests)
                .filteredOn(SetHistoryLimitsRequest.class::isInstance)
                .last()
                .isInstanceOfSatisfying(
                        SetHistoryLimitsRequest.class,
                        request -> assertThat(request.getLimits()).isEqualTo(HistoryLimits.getDefaultInstance()));
    }

    @Test
    void refusesWhatIsNoSizeOrAge() {
        CommandRun size = run("cluster", "history", "--max-size", "much");
        assertThat(size.code()).isEqualTo(2);
        assertThat(size.err()).contains("--max-size: \"much\"");
        assertThat(run("cluster", "history", "--max-age", "90").code()).isEqualTo(2);
    }

    @Test
    void namesALimitThatIsOutOfRangeAsItWasTyped() {
        assertThat(run("cluster", "history", "--max-age", "1s").err()).contains("--max-age: \"1s\" (expected: 1h to");
        assertThat(run("cluster", "history", "--max-size", "5Ki").err()).contains("--max-size: \"5Ki\" (expected: 1Mi");
    }

    @Test
    void showsAndSetsWhetherDetailsGoFirst() {
        cluster.replies.put(SetHistoryLimitsRequest.class, SetHistoryLimitsResponse.getDefaultInstance());
        assertThat(run("cluster", "history").out()).containsPattern("Details first: +no");

        status(HistoryLimits.newBuilder().setBytes(4L << 30));
        HistoryLimits.Builder on = HistoryLimits.newBuilder().setBytes(4L << 30).setDetailsFirst(true);
        run("cluster", "history", "--details-first", "true");
        status(on);
        assertThat(run("cluster", "history").out()).containsPattern("Details first: +yes");
        run("cluster", "history", "--max-size", "4Gi");
        run("cluster", "history", "--details-first", "false");

        assertThat(cluster.requests)
                .filteredOn(SetHistoryLimitsRequest.class::isInstance)
                .map(request -> ((SetHistoryLimitsRequest) request).getLimits())
                .containsExactly(on.build(), on.build(), on.clearDetailsFirst().build());
    }

    @Test
    void aLimitThatWasSetIsShownWithoutAReachThatTakesTooLong() {
        cluster.replies.put(SetHistoryLimitsRequest.class, SetHistoryLimitsResponse.getDefaultInstance());
        cluster.replies.put(
                GetHistoryReachRequest.class,
                ErrorDetail.newBuilder()
                        .setCode(ErrorCode.ERROR_CODE_DEADLINE_EXCEEDED)
                        .setMessage("too slow")
                        .build());

        CommandRun run = run("cluster", "history", "--max-age", "90d");

        assertThat(run.code()).isZero();
        assertThat(run.out()).contains("Max age:").doesNotContain("Records:");
        assertThat(run.err()).contains("how far back the history goes is left out");
    }
}

package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.ListHistoryResponse;
import io.surestate.api.v1.ListJobEventsRequest;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ExportTest {
    private final FakeCluster cluster = new FakeCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void writesOneJsonObjectALineWithAllThatBelongsToAJob() {
        cluster.jobs.add(
                GetJobResponse.newBuilder().setJob(Samples.finishedJob()).build());
        CommandRun run = CommandRun.of(cluster, "export");
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out().lines())
                .isNotEmpty()
                .allSatisfy(line -> assertThat(line)
                        .startsWith("{\"name\":\"count-up\"")
                        .contains("\"tasks\":[", "\"events\":[", "\"allocations\":[")
                        .endsWith("}"));
    }

    @Test
    void addsUnfinishedJobsOnRequest() {
        CommandRun run = CommandRun.of(cluster, "export", "--unfinished");

        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out())
                .hasLineCount(
                        (int) CommandRun.of(cluster, "export").out().lines().count() + 1);
    }

    @Test
    void leavesOutWhatEndedEarlier() {
        cluster.clusterMillis = Instant.parse("2026-09-21T15:14:25Z").toEpochMilli();
        assertThat(CommandRun.of(cluster, "export", "--since", "30m").out()).isEmpty();
        assertThat(CommandRun.of(cluster, "export", "--since", "soon").code()).isEqualTo(2);
    }

    private Allocation change(String id, AllocationState state, long ageMillis) {
        return Allocation.newBuilder()
                .setId(id)
                .setName("notebook")
                .setState(state)
                .setChangedMillis(cluster.clusterMillis - ageMillis)
                .build();
    }

    private void allocationsWithoutAJob() {
        cluster.clusterMillis = Instant.parse("2026-10-01T00:00:00Z").toEpochMilli();
        cluster.replies.put(
                ListHistoryRequest.class,
                ListHistoryResponse.newBuilder()
                        .addChanges(change("old", AllocationState.ALLOCATION_STATE_RELEASED, 7_200_000))
                        .addChanges(change("recent", AllocationState.ALLOCATION_STATE_BOUND, 7_200_000))
                        .addChanges(change("recent", AllocationState.ALLOCATION_STATE_RELEASED, 0))
                        .addChanges(change("live", AllocationState.ALLOCATION_STATE_BOUND, 0))
                        .build());
    }

    @Test
    void writesReleasedAllocationsThatBelongToNoJob() {
        allocationsWithoutAJob();
        assertThat(CommandRun.of(cluster, "export", "--since", "1h").out().lines())
                .singleElement()
                .asString()
                .startsWith("{\"allocation\":\"recent\",\"allocations\":[")
                .contains("BOUND", "RELEASED");
    }

    @Test
    void anOutageCountsTowardsSince() {
        allocationsWithoutAJob();
        cluster.alsoInStatus = GetStatusResponse.newBuilder()
                .setMeta(ClusterMeta.newBuilder().setWallOffsetMillis(86_400_000))
                .build();
        assertThat(CommandRun.of(cluster, "export", "--since", "23h").out()).isEmpty();
        assertThat(CommandRun.of(cluster, "export", "--since", "25h").out()).hasLineCount(1);
    }

    @Test
    void goesOnWithoutAJobThatIsPurgedMeanwhile() {
        allocationsWithoutAJob();
        cluster.jobs.add(
                GetJobResponse.newBuilder().setJob(Samples.finishedJob()).build());
        cluster.replies.put(ListJobEventsRequest.class, FakeCluster.refusal(ErrorCode.ERROR_CODE_NOT_FOUND, "job"));

        CommandRun run = CommandRun.of(cluster, "export");

        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).startsWith("{\"allocation\":");
        assertThat(run.err()).contains("lacks at least 1 job that the cluster purged");
    }
}

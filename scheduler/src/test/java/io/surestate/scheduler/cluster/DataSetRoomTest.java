package io.surestate.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.task.DataSets;
import io.surestate.api.v1.DataSetRoom;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.scheduler.estimate.Explainer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks stay off the nodes without room for their data sets, and a node's refusal uses up no attempt. Each task takes a whole node. */
class DataSetRoomTest extends RackFixture {
    private static final long SIZE = 10L << 30;
    private static final long FILES = 1_000;

    private final Map<String, DataSetRoom.Builder> rooms = new HashMap<>();

    private void node(String name, long bytes) {
        node(name, bytes, FILES);
    }

    private void node(String name, long bytes, long files) {
        cluster.cluster.register(name, spec('a', 0));
        rooms.put(name, DataSetRoom.newBuilder().setBytes(bytes).setFiles(files));
        tell(name);
    }

    private void tell(String node) {
        cluster.report(node, report -> report.getConditionsBuilder().setDataSetRoom(rooms.get(node)));
    }

    private static Job.Builder reading(String name, int tasks) {
        Job.Builder job = gang(tasks).setName(name);
        group(job).addDataSetsBuilder().setName("w").setPath("/data").setVersion("1");
        return job;
    }

    private void measure(String node, int refusals) {
        rooms.get(node)
                .clearSizes()
                .addSizesBuilder()
                .addAllIds(DataSets.idsOf(reading("any", 1).build()))
                .setBytes(SIZE)
                .setFiles(FILES)
                .setRefusals(refusals);
        tell(node);
    }

    private void refuse(String node, String job) {
        String uid = cluster.live(job).getUid();
        Task task = cluster.state().job(uid).orElseThrow().tasks().stream()
                .filter(placed -> placed.getNode().equals(node))
                .findFirst()
                .orElseThrow();
        long epoch = cluster.state()
                .allocation(node, task.getAllocationId())
                .orElseThrow()
                .getEpoch();
        measure(node, 1);
        cluster.report(
                node,
                report -> report.addTasksBuilder()
                        .setAllocationId(task.getAllocationId())
                        .setEpoch(epoch)
                        .setState(TaskState.TASK_STATE_FAILED)
                        .setEndCode(EndCode.END_CODE_DATA_SET_REFUSED)
                        .setReason("no room"));
        if (cluster.state().job(uid).isPresent()) {
            cluster.cluster.stop(uid);
        }
        cluster.settle();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRefusalSendsEveryJobPastAllNodesThatAreTooSmall(boolean noRequeue) {
        node("small", SIZE - 1);
        Job.Builder first = reading("first", 1);
        first.getSpecBuilder().setNoRequeue(noRequeue);
        cluster.run(first);
        node("few-inodes", SIZE, FILES - 1);
        node("none", 0);
        node("large", SIZE);

        refuse("small", "first");
        cluster.run(reading("second", 1));
        cluster.run(gang(3).setName("plain"));

        assertThat(cluster.nodesOf("first")).containsExactly("large");
        assertThat(cluster.live("first").getStatus())
                .extracting(JobStatus::getFailures, JobStatus::getDataSetRefusals, JobStatus::getFailedNodesCount)
                .containsExactly(0, 1, 0);
        assertThat(cluster.state()
                        .node("small")
                        .orElseThrow()
                        .node()
                        .getStatus()
                        .hasStartFailures())
                .isFalse();
        assertThat(cluster.nodesOf("plain")).containsExactlyInAnyOrder("small", "few-inodes", "none");
        finish("first");
        assertThat(cluster.nodesOf("second")).containsExactly("large");
    }

    @Test
    void theSizeOfACopyKeepsAJobWaitingBesideASmallNode() {
        node("small", SIZE - 1);
        node("large", SIZE);
        occupy("large", 4, 0);
        measure("large", 0);

        cluster.run(reading("waits", 1));

        assertThat(cluster.waitReason("waits")).startsWith("DATA_SET_ROOM");
        assertThat(cluster.reason("waits")).contains("1 node has no room for its data sets of 10Gi in 1000 files");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobWithTooFewLargeNodesIsToldWhatWouldHelp(boolean bySelector) {
        node("small", SIZE - 1);
        node("large", SIZE);
        measure("large", 0);
        occupy("large", 4, 0);
        Job.Builder job = reading("waits", bySelector ? 1 : 2);
        if (bySelector) {
            group(job).addNodeSelector("name!=large");
        }

        cluster.run(job);

        assertThat(cluster.waitReason("waits")).startsWith("DATA_SET_ROOM");
        assertThat(Explainer.explain(cluster.snapshot("waits"), cluster.live("waits"))
                        .getWaitsForList())
                .singleElement()
                .asString()
                .contains("room for its data sets", "dataSetCacheSize");
    }

    @Test
    void aJobWaitsForAFullCacheUntilItsNodeHasRoom() {
        node("full", SIZE);
        cluster.run(reading("waits", 1));
        refuse("full", "waits");
        cluster.pass(TestCluster.HOUR);
        assertThat(cluster.waitReason("waits")).startsWith("DATA_SET_ROOM");

        rooms.get("full").clearSizes();
        tell("full");
        cluster.settle();

        assertThat(cluster.nodesOf("waits")).containsExactly("full");
    }

    @Test
    void aJobEndsOnlyIfEveryNodeIsKnownToBeTooSmall() {
        node("small", SIZE - 1);
        for (String name : List.of("first", "second")) {
            cluster.run(reading(name, 1));
            refuse("small", name);

            assertThat(cluster.state().jobs()).isEmpty();
        }
        cluster.run(reading("third", 1));
        cluster.cluster.register("older-agent", spec('a', 0));
        refuse("small", "third");

        assertThat(cluster.nodesOf("third")).containsExactly("older-agent");
    }

    @Test
    void onlyTheGroupThatReadsStaysOffTheSmallNode() {
        node("a-small", SIZE - 1);
        node("large", SIZE);
        measure("large", 0);
        for (int reader = 0; reader < 2; reader++) {
            Job.Builder job = reading("job" + reader, 1);
            job.getSpecBuilder().addGroups(1 - reader, group(gang(1)).setName("driver"));
            cluster.run(job);

            assertThat(cluster.state()
                            .job(cluster.live(job.getName()).getUid())
                            .orElseThrow()
                            .tasks())
                    .extracting(task -> task.getGroup() + " " + task.getNode())
                    .containsExactlyInAnyOrder("g large", "driver a-small");
            finish(job.getName());
        }
    }

    @Test
    void nobodyIsPreemptedOnANodeWithoutRoom() {
        node("small", SIZE - 1);
        node("large", SIZE);
        occupy("large", 4, 0);
        cluster.pass(TestCluster.HOUR);
        occupy("small", 4, 0);
        guarantee("owner", 4);
        cluster.pass(TestCluster.MINUTE);
        Job.Builder owner = reading("owner", 1).setTenant("owner");
        rooms.get("large")
                .addSizesBuilder()
                .addAllIds(DataSets.idsOf(owner.build()))
                .setBytes(SIZE);
        tell("large");

        cluster.run(owner);
        cluster.pass(TestCluster.HOUR);

        assertThat(cluster.preemptions).containsExactly(List.of("owner", "large"));
    }

    @Test
    void anElasticGangGoesOnWithoutTheNode() {
        node("large", SIZE);
        cluster.run(elastic(1, reading("elastic", 2)));
        node("small", SIZE - 1);
        cluster.pass(TestCluster.HOUR);

        refuse("small", "elastic");
        cluster.pass(TestCluster.HOUR);

        assertThat(cluster.nodesOf("elastic")).containsExactly("large");
        assertThat(cluster.live("elastic").getStatus().getDataSetRefusals()).isZero();
    }

    @Test
    void aRestartInPlaceReplacesAllSmallNodesAtOnce() {
        node("large", SIZE);
        node("small", SIZE - 1);
        node("smaller", 1);
        Job.Builder job = reading("gang", 3);
        job.getSpecBuilder().getCheckpointBuilder().setIntervalMillis(TestCluster.HOUR);
        cluster.run(job);
        node("spare-1", SIZE);
        node("spare-2", SIZE);

        refuse("small", "gang");
        cluster.pass(TestCluster.MINUTE);

        assertThat(cluster.nodesOf("gang")).containsExactlyInAnyOrder("large", "spare-1", "spare-2");
    }
}

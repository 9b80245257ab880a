package io.surestate.testkit.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.ResizeJobRequest;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.RuleWeight;
import io.surestate.api.v1.SetCountableRequest;
import io.surestate.api.v1.SetRulesRequest;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.Topology;
import io.surestate.api.v1.TypeRules;
import io.surestate.client.SurestateException;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.SharedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Placement as a client in another process meets it: 20 nodes of 8 GPUs, sixteen of them in one rack and four in another. All tests share
 * them; each leaves them empty.
 */
@Tag("scheduling")
class PlacementWireTest {
    private static final Duration CALL = Duration.ofSeconds(30);
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final int NODES = 20;

    @RegisterExtension
    private static final SharedCluster CLUSTER =
            new SharedCluster(NODES, cluster -> cluster.startFakeNodes("fake", NODES + "x8"));

    private final Api api = CLUSTER.api();

    private static SubmitJobRequest.Builder job(
            String name, int count, DeviceRequest.Builder devices, Topology topology) {
        return SubmitJobRequest.newBuilder()
                .setHeader(RequestHeader.newBuilder().setRequestId("submit-" + name))
                .setJob(Job.newBuilder()
                        .setName(name)
                        .setSpec(JobSpec.newBuilder()
                                .setType(JobType.JOB_TYPE_AI_TRAINING)
                                .addGroups(TaskGroup.newBuilder()
                                        .setName("w")
                                        .setCount(count)
                                        .setTopology(topology)
                                        .setResources(Resources.newBuilder()
                                                .addDevices(devices.setKind(DeviceKind.DEVICE_KIND_GPU)))
                                        .addCommand("true"))));
    }

    private long placed(String name) {
        return api.job(name).getTasksList().stream()
                .filter(task -> task.getState() != TaskState.TASK_STATE_PENDING && !task.getLeaving())
                .count();
    }

    @Test
    void anElasticGangStartsWithWhatThereIsShrinksWhenToldAndGrowsAgain() {
        submit(job("other", 8, gpus(8), Topology.getDefaultInstance()).build());
        whenPlaced("other");
        SubmitJobRequest.Builder elastic = job("elastic", 16, gpus(8), Topology.getDefaultInstance());
        elastic.getJobBuilder().getSpecBuilder().getGroupsBuilder(0).setMinCount(4);
        submit(elastic.build());
        whenPlaced("elastic");
        assertThat(placed("elastic")).isEqualTo(12);

        api.client()
                .call(
                        JobsGrpc.getResizeJobMethod(),
                        ResizeJobRequest.newBuilder()
                                .setHeader(RequestHeader.newBuilder().setRequestId("resize"))
                                .setJob("elastic")
                                .setCount(10)
                                .build(),
                        CALL);
        await().atMost(SOON)
                .until(() -> api.job("elastic").getTasksList().stream().noneMatch(task -> task.getLeaving()));
        assertThat(placed("elastic")).isEqualTo(10);
        assertThat(api.job("elastic").getJob().getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_RUNNING);

        api.client()
                .call(
                        JobsGrpc.getResizeJobMethod(),
                        ResizeJobRequest.newBuilder()
                                .setHeader(RequestHeader.newBuilder().setRequestId("resize-again"))
                                .setJob("elastic")
                                .setCount(16)
                                .build(),
                        CALL);
        api.cancel("other");
        await().atMost(SOON).until(() -> placed("elastic") == 16);
    }

    private void submit(SubmitJobRequest request) {
        api.client().call(JobsGrpc.getSubmitJobMethod(), request, CALL);
    }

    private GetJobResponse whenPlaced(String name) {
        await().atMost(SOON).until(() -> api.job(name).getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING);
        return api.job(name);
    }

    private void refused(SubmitJobRequest request, String part) {
        SurestateException refused = catchThrowableOfType(SurestateException.class, () -> submit(request));
        assertThat(refused).isNotNull();
        assertThat(refused.code()).isEqualTo(ErrorCode.ERROR_CODE_UNSATISFIABLE);
        assertThat(refused.getMessage()).contains(part);
    }

    private static DeviceRequest.Builder gpus(int count) {
        return DeviceRequest.newBuilder().setCount(count);
    }

    private static Topology packed() {
        return Topology.newBuilder().setPack("rack").setRequired(true).build();
    }

    @Test
    void whatCanNeverRunIsRefusedUnlessItMayWaitForTheFuture() {
        Topology anywhere = Topology.getDefaultInstance();
        refused(job("nine", 1, gpus(9), anywhere).build(), "1 device more on");
        refused(
                job("model", 1, gpus(1).setModel("H100"), anywhere).build(),
                "no node has a GPU model H100; there are FAKE FAKE-GPU");
        refused(
                job("rack", 17, gpus(8), packed()).build(),
                "16 of 17 tasks fit in one rack, the best being rack=fake-rack-0");
        refused(
                job("level", 1, gpus(1), packed().toBuilder().setPack("tray").build())
                        .build(),
                "a known topology level: rack");
        submit(job("nine", 1, gpus(9), anywhere).setAllowFuture(true).build());
        await().atMost(SOON).until(() -> api.job("nine").getPendingReason().contains("1 device more on"));
    }

    @Test
    void aJobThatWasTakenIsNotRefusedWhenItIsAskedForAgain() {
        SubmitJobRequest large = job("large", 1, gpus(9), Topology.getDefaultInstance())
                .setAllowFuture(true)
                .build();
        submit(large);
        submit(large);
        assertThat(api.jobs()).hasSize(1);
    }

    @Test
    @Tag("smoke")
    void gangsArePackedAndSharesShareADevice() {
        submit(job("gang", 4, gpus(8), packed()).build());
        List<String> nodes =
                whenPlaced("gang").getTasksList().stream().map(Task::getNode).toList();
        // The tightest rack that has room: the one of four nodes.
        assertThat(nodes).containsExactly("fake-00016", "fake-00017", "fake-00018", "fake-00019");
        submit(job("shares", 4, gpus(1).setShareMilli(250), Topology.getDefaultInstance())
                .build());
        assertThat(whenPlaced("shares").getTasksList().stream()
                        .map(Task::getNode)
                        .distinct())
                .hasSize(1);
    }

    private void setLicenses(long amount) {
        api.client()
                .call(
                        ClusterGrpc.getSetCountableMethod(),
                        SetCountableRequest.newBuilder()
                                .setHeader(RequestHeader.newBuilder().setRequestId("licenses-" + amount))
                                .setCountable(licenses(amount))
                                .build(),
                        CALL);
    }

    private static Countable licenses(long amount) {
        return Countable.newBuilder()
                .setName("licenses/ansys")
                .setAmount(amount)
                .build();
    }

    private static SubmitJobRequest licensed(String name, int count) {
        SubmitJobRequest.Builder job = job(name, count, gpus(1), Topology.getDefaultInstance());
        job.getJobBuilder()
                .getSpecBuilder()
                .getGroupsBuilder(0)
                .getResourcesBuilder()
                .addCountables(licenses(1));
        return job.build();
    }

    @Test
    void licencesOfTheClusterAreSharedByAllNodesAndWaitedFor() {
        setLicenses(3);
        refused(licensed("many", 4), "licenses/ansys: 4 (free: 3 of 3)");
        submit(licensed("holder", 2));
        whenPlaced("holder");
        submit(licensed("next", 2));
        await().atMost(SOON)
                .until(() -> api.job("next").getPendingReason().contains("licenses/ansys: 2 (free: 1 of 3)"));
        api.cancel("holder");
        whenPlaced("next");
        assertThat(api.client()
                        .call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance(), CALL)
                        .getCountables(0)
                        .getHeld())
                .isEqualTo(2);
    }

    private void setRule(String rule, int weight) {
        api.client()
                .call(
                        ClusterGrpc.getSetRulesMethod(),
                        SetRulesRequest.newBuilder()
                                .setHeader(RequestHeader.newBuilder().setRequestId("rule-" + rule + weight))
                                .setRules(TypeRules.newBuilder()
                                        .setType(JobType.JOB_TYPE_HPC)
                                        .addWeights(RuleWeight.newBuilder()
                                                .setRule(rule)
                                                .setWeight(weight)))
                                .build(),
                        CALL);
    }

    private long nodesOf(String name) {
        SubmitJobRequest.Builder job = job(name, 4, gpus(1), Topology.getDefaultInstance());
        job.getJobBuilder().getSpecBuilder().setType(JobType.JOB_TYPE_HPC);
        submit(job.build());
        return whenPlaced(name).getTasksList().stream()
                .map(Task::getNode)
                .distinct()
                .count();
    }

    @Test
    void theOperatorSaysWhatRulesCountForATypeOfJob() {
        assertThat(nodesOf("near")).isEqualTo(1);
        setRule("near", 0);
        setRule("apart", 1);
        // One in each of two racks, then again.
        assertThat(nodesOf("apart")).isEqualTo(2);
        assertThat(catchThrowableOfType(SurestateException.class, () -> setRule("far", 1)))
                .hasMessageContaining("rule: \"far\" (expected: near, apart, numa, load");
    }
}

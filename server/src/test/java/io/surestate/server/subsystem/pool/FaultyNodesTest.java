package io.surestate.server.subsystem.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.WaitReasons;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeConditionList;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.StatusReport;
import io.surestate.api.v1.WaitCode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.ReportTasks;
import io.surestate.log.v1.UncordonNode;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that boot with less than they should have, or not ready. */
class FaultyNodesTest extends PoolFixture {
    private static final int LONG_SECONDS = 1_500;

    private static void gpu(NodeSpec.Builder spec) {
        spec.addDevicesBuilder().setKind(DeviceKind.DEVICE_KIND_GPU).setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY);
    }

    private void gpuJob(String name) {
        cluster.submit(
                name,
                spec -> spec.getGroupsBuilder(0)
                        .getResourcesBuilder()
                        .addDevicesBuilder()
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setCount(1));
    }

    private void gpuPool(int maximum) {
        pool(pool -> pool.setMaximum(maximum).getTemplateBuilder().setGpus(1));
    }

    private void brokenOnly(String broken) {
        hardware = (node, spec) -> {
            if (!node.equals(broken)) {
                gpu(spec);
            }
        };
    }

    private long epoch(String node) {
        return cluster.server.node(node).getStatus().getEpoch();
    }

    @Test
    void aNodeWithoutItsGpuIsReplacedSwitchedOffAndStartedLast() {
        gpuPool(3);
        brokenOnly("n1");
        gpuJob("first");
        pass(10);
        assertThat(cluster.tasks("first").get(0).getNode()).isEqualTo("n2");
        pass(3 * IDLE_SECONDS);
        assertThat(provider.running).containsExactly("n2");
        gpuJob("second");
        pass(10);
        assertThat(starts()).containsExactly("n1", "n2", "n3");
    }

    @Test
    void theOnlyNodeIsTriedAgainLessAndLessOften() {
        gpuPool(1);
        brokenOnly("n1");
        gpuJob("train");
        pass(IDLE_SECONDS + 20);
        assertThat(status().getLastError()).isEqualTo("node n1 has 0 GPUs in service (needed: 1)");
        assertThat(code("train")).isEqualTo(WaitReasons.of(WaitCode.WAIT_CODE_NODE_POOL, "n"));
        assertThat(reason("train")).contains("pool n avoids node n1 until ");
        pass(LONG_SECONDS);
        // After 40, 80, 160, 320 and 640 s.
        assertThat(starts()).hasSize(6);

        brokenOnly("");
        cluster.run(
                Envelope.newBuilder().setUncordonNode(UncordonNode.newBuilder().setNode("n1")));
        pass(10);
        assertThat(cluster.running()).containsExactly("train");
    }

    @Test
    void aPoolWithoutATemplateRemembersWhatANodeHad() {
        pool(pool -> pool.setMaximum(1).clearTemplate());
        brokenOnly("");
        gpuJob("first");
        pass(10);
        cluster.succeed("first");
        pass(3 * IDLE_SECONDS);
        brokenOnly("n1");
        gpuJob("second");
        pass(IDLE_SECONDS + 10);
        brokenOnly("");
        newLeader();
        pass(BACKOFF_SECONDS + 3 * TIME_LIMIT_SECONDS);
        assertThat(cluster.running()).containsExactly("second");
    }

    @Test
    void aJobThatFitsOnlyTheTemplateBootsTwoNodesAndIsToldWhatTheyLack() {
        pool(pool -> pool.setMaximum(20).getTemplateBuilder().setMemoryBytes(8L << 30));
        hardware = (node, spec) -> spec.setMemoryBytes(7L << 30);
        cluster.submit(
                "large", spec -> spec.getGroupsBuilder(0).getResourcesBuilder().setMemoryBytes(8L << 30));
        pass(IDLE_SECONDS + 20);
        assertThat(starts()).hasSize(2);
        assertThat(reason("large"))
                .endsWith("pool n has smaller nodes than its template: the largest has 7Gi of memory (needed: 8Gi)");
        assertThat(pool().getTemplate().getMemoryBytes()).isEqualTo(8L << 30);

        cluster.submit("small", nodes(3));
        pass(20);
        assertThat(cluster.running()).containsExactly("small");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWrongModelInTheTemplateBootsThreeNodesAndIsNamed(boolean bySelector) {
        pool(pool -> pool.setMaximum(8).getTemplateBuilder().setGpus(1).setGpuModel("H100"));
        hardware = (node, spec) -> {
            gpu(spec);
            spec.getDevicesBuilder(0).setModel("A100");
        };
        cluster.submit(
                "train",
                spec -> spec.getGroupsBuilder(0)
                        .addAllNodeSelector(bySelector ? List.of("h100") : List.of())
                        .getResourcesBuilder()
                        .addDevicesBuilder()
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setModel(bySelector ? "" : "H100")
                        .setCount(1));
        pass(4 * IDLE_SECONDS);
        assertThat(starts()).hasSize(3);
        assertThat(provider.running).isEmpty();
        assertThat(reason("train")).contains("pool n probably has a wrong template", "H100", "A100");

        gpuJob("any");
        pass(5);
        assertThat(cluster.running()).containsExactly("any");

        hardware = (node, spec) -> {
            gpu(spec);
            spec.getDevicesBuilder(0).setModel("H100");
        };
        pool(pool ->
                pool.setMaximum(8).setMinimum(2).getTemplateBuilder().setGpus(1).setGpuModel("H100"));
        pass(10);
        assertThat(cluster.running()).contains("train");
    }

    @Test
    void aNodeWhoseDriverIsNotReadyKeepsItsJobForAWhileAndIsThenReplaced() {
        gpuPool(3);
        brokenOnly("");
        pool(pool -> pool.setMaximum(3).setMinimum(1).getTemplateBuilder().setGpus(1));
        pass(3);
        cluster.run(Envelope.newBuilder()
                .setReportTasks(ReportTasks.newBuilder()
                        .setNode("n1")
                        .setReport(StatusReport.newBuilder()
                                .setNodeEpoch(epoch("n1"))
                                .setSequence(1)
                                .setConditions(NodeConditionList.newBuilder()
                                        .addConditions(NodeCondition.newBuilder()
                                                .setName("nvidia-driver")
                                                .setReason("not loaded"))))));
        gpuJob("train");
        pass(IDLE_SECONDS - 5);
        assertThat(starts()).containsExactly("n1");
        pass(15);
        assertThat(cluster.tasks("train").get(0).getNode()).isEqualTo("n2");
        assertThat(provider.running).containsExactly("n2");
        assertThat(status().getLastError()).isEqualTo("node n1 has the condition nvidia-driver: not loaded");
    }

    @Test
    void aTrustedJobStartsOneNodeIfTheTemplateSaysThatItWillBeAttested() {
        pool(pool -> pool.getTemplateBuilder().setAttested(true));
        cluster.submit(
                "trusted", spec -> spec.setTrusted(true).getGroupsBuilder(0).setTrusted(true));
        pass(IDLE_SECONDS - 5);
        assertThat(starts()).containsExactly("n1");
        pass(10);
        assertThat(status().getLastError()).isEqualTo("node n1 is not attested");
    }

    @Test
    void aCorrectedTemplateLeavesNoTraceOfTheWrongOne() {
        gpuPool(4);
        brokenOnly("");
        cluster.submit("all", nodes(4));
        pass(5);
        cluster.succeed("all");
        pass(3 * IDLE_SECONDS);
        pool(pool -> pool.setMinimum(1).getTemplateBuilder().setGpus(2));
        pass(3 * IDLE_SECONDS);
        assertThat(status().getLastError()).endsWith("has 1 device in service instead of 2");

        pool(pool -> pool.setMinimum(4).getTemplateBuilder().setGpus(1));
        pass(IDLE_SECONDS);
        int starts = starts().size();
        pass(10 * IDLE_SECONDS);
        assertThat(provider.running).hasSize(4);
        assertThat(starts()).hasSize(starts);
        assertThat(cluster.server.state().nodes()).noneMatch(PoolMembers::isSuspect);
    }

    @Test
    void uncordoningANodeEndsItsPoolsBackoff() {
        pool(pool -> {});
        provider.capacity = 0;
        cluster.submit("job", nodes(1));
        pass(10);
        assertThat(status().getBackoffUntilMillis()).isPositive();
        provider.capacity = 1;
        cluster.run(
                Envelope.newBuilder().setUncordonNode(UncordonNode.newBuilder().setNode("n2")));
        pass(5);
        assertThat(cluster.running()).containsExactly("job");
    }

    @Test
    void aReasonNamesNoPoolThatCouldNotHelp() {
        cluster.gpuNode("fixed", 1, "X");
        pool(pool -> pool.setMaximum(1).setMinimum(1));
        gpuJob("first");
        gpuJob("second");
        pass(10);
        assertThat(reason("second")).doesNotContain("pool");
    }
}

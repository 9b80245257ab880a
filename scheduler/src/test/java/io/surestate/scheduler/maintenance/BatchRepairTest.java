package io.surestate.scheduler.maintenance;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.START;
import static io.surestate.scheduler.maintenance.MaintainedRacks.REPAIR;
import static io.surestate.scheduler.maintenance.MaintainedRacks.on;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.node.LostDomain;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.HookKind;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.ResourceRef;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LoseNode;
import io.surestate.log.v1.SuspectNode;
import io.surestate.log.v1.UncordonNode;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks when a rack returns from its repair, and what becomes of one that does not. */
class BatchRepairTest {
    private static final long SETTLE = 10 * MINUTE;

    private final MaintainedRacks racks = new MaintainedRacks("a", "b", "c");
    private final TestCluster test = racks.test;

    private static void failCheck(HealthReport.Builder report) {
        report.addFailedChecksBuilder()
                .setHook(HookKind.HOOK_KIND_CHECK)
                .setName("nhc")
                .setReason("no driver");
    }

    private void failHookOfA1() {
        racks.results.put("a1", report -> report.setRepairError("exit code 3"));
        racks.start(any -> {});
        racks.pass(HOUR);
    }

    @Test
    void aFailedHookStopsEverythingAndARetryRepairsOnlyItsNode() {
        failHookOfA1();

        assertThat(racks.phase() + " " + racks.batches()).isEqualTo("FAILED FAILED PENDING PENDING");
        assertThat(racks.stored().getStatus().getMessage())
                .isEqualTo("a: node a1: the repair hook failed: exit code 3");
        assertThat(racks.cordoned()).containsExactly("a0", "a1");
        assertThat(racks.status("a0").getCordon().getReason()).startsWith("maintenance update has failed: node a1: ");
        racks.results.clear();
        racks.change(maintenance -> maintenance.setRetries(1).setMaxUnavailable(2));
        assertThat(racks.repairs).as("nothing else until the retry has worked").containsExactly("a0", "a1", "a1");
        racks.pass(HOUR);
        assertThat(racks.repairs).containsExactly("a0", "a1", "a1", "b0", "b1", "c0", "c1");
        assertThat(racks.phase()).isEqualTo("COMPLETED");
        assertThat(racks.cordoned()).isEmpty();
    }

    @Test
    void applyingTheOriginalAgainIsNoRetry() {
        failHookOfA1();
        racks.change(maintenance -> maintenance.setRetries(1));
        racks.pass(HOUR);

        racks.start(any -> {});

        assertThat(racks.phase()).isEqualTo("FAILED");
        assertThat(racks.repairs).containsExactly("a0", "a1", "a1");
    }

    @Test
    void aSkippedNodeThatHasFailedStaysCordoned() {
        failHookOfA1();

        racks.change(maintenance -> maintenance.setRetries(1).addSkip("a1").addSkip("c0"));
        racks.pass(HOUR);

        assertThat(racks.phase()).isEqualTo("COMPLETED");
        assertThat(racks.repairs).containsExactly("a0", "a1", "b0", "b1", "c1");
        assertThat(racks.cordoned()).containsExactly("a1");
        assertThat(racks.status("a1").getCordon().getMaintenance()).isEmpty();
        assertThat(racks.stored().getStatus().getBatchesList())
                .flatExtracting(MaintenanceBatch::getMissedList)
                .containsExactly("a1", "c0");
    }

    @Test
    void aCancellationLeavesOnlyTheUnhealthyNodeCordoned() {
        failHookOfA1();

        racks.change(maintenance -> maintenance.setCancelled(true));

        assertThat(racks.phase()).isEqualTo("CANCELLED");
        assertThat(racks.cordoned()).containsExactly("a1");
        assertThat(racks.status("a1").getCordon().getMaintenance()).isEmpty();
    }

    @Test
    void aCancellationWaitsForTheRepairInProgress() {
        racks.start(any -> {});

        racks.change(maintenance -> maintenance.setCancelled(true));
        racks.start(any -> {});

        assertThat(racks.cordoned()).containsExactly("a0", "a1");
        racks.pass(HOUR);
        assertThat(racks.phase() + " " + racks.batches()).isEqualTo("CANCELLED DONE PENDING PENDING");
        assertThat(racks.cordoned()).isEmpty();
    }

    @Test
    void aDeletionOpensWhatWasEmptyingAndKeepsWhatIsInRepairCordoned() {
        test.submit(on("b0", "late", MINUTE), HOUR);
        test.run(on("c0", "on-c", HOUR));
        racks.start(maintenance -> maintenance.setMaxUnavailable(2));
        racks.pass(2 * MINUTE);
        assertThat(racks.cordoned()).containsExactly("a0", "a1", "b0", "b1");

        test.cluster.apply(Envelope.newBuilder()
                .setDeleteResources(DeleteResources.newBuilder()
                        .addResources(
                                ResourceRef.newBuilder().setKind("maintenance").setName("update"))));

        assertThat(racks.cordoned()).containsExactly("a0", "a1");
        assertThat(racks.status("a0").getCordon().getMaintenance()).isEmpty();
        assertThat(test.state().policy().reservations()).isEmpty();
    }

    static Stream<Arguments> regressions() {
        return Stream.of(
                regression("check nhc", racks -> racks.report("a1", BatchRepairTest::failCheck)),
                regression("condition nvlink-fabric", racks -> racks.test.conditions("a1", "nvlink-fabric")),
                regression("inactive-links/", racks -> racks.test.conditions("a1", "inactive-links/nvidia-smi")),
                regression("device 0", racks -> racks.test.health("a1", DeviceHealth.DEVICE_HEALTH_UNHEALTHY)),
                regression("3 of its 4 devices", racks -> racks.register("a1", 3)),
                regression("lost its repair hook", racks -> racks.report("a1", report -> report.setRepairsMax(0))),
                regression("it is down", racks -> racks.test.cluster.fence("a1", "no power")));
    }

    private static Arguments regression(String text, Consumer<MaintainedRacks> fault) {
        return Arguments.of(text, fault);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("regressions")
    void aRackThatComesBackWorseHoldsUpTheOthersAndThenFails(String text, Consumer<MaintainedRacks> fault) {
        test.run(on("b0", "on-b", REPAIR + 2 * MINUTE));
        test.run(on("c0", "on-c", HOUR));
        racks.start(maintenance -> maintenance.setMaxUnavailable(2));
        racks.pass(REPAIR);

        fault.accept(racks);
        racks.pass(SETTLE - MINUTE);

        assertThat(racks.phase() + " " + racks.batches()).isEqualTo("RUNNING CHECKING EMPTYING PENDING");
        racks.pass(MINUTE);
        assertThat(racks.phase() + " " + racks.batches()).isEqualTo("FAILED FAILED PENDING PENDING");
        assertThat(racks.stored().getStatus().getMessage())
                .startsWith("a: node a1: ")
                .contains(text);
        assertThat(racks.cordoned()).containsExactly("a0", "a1");
    }

    @Test
    void aRepairedNodeThatFallsSilentHoldsUpTheOthers() {
        test.run(on("b0", "on-b", REPAIR + 2 * MINUTE));
        test.run(on("c0", "on-c", HOUR));
        racks.start(maintenance -> maintenance.setMaxUnavailable(2));
        racks.pass(REPAIR);

        test.cluster.apply(Envelope.newBuilder()
                .setSuspectNode(SuspectNode.newBuilder()
                        .setNode("a1")
                        .setEpoch(racks.status("a1").getEpoch())));
        racks.pass(5 * MINUTE);

        assertThat(racks.batches()).isEqualTo("CHECKING EMPTYING PENDING");
        assertThat(racks.stored().getStatus().getMessage()).isEqualTo("a: node a1: it does not answer");
    }

    @Test
    void aRackMayTakeAWhileToRegisterWithItsFabric() {
        racks.start(any -> {});
        test.conditions("a1", "nvlink-fabric");
        racks.pass(REPAIR + 5 * MINUTE);

        test.conditions("a1");
        racks.pass(HOUR);

        assertThat(racks.phase()).isEqualTo("COMPLETED");
    }

    @Test
    void aNodeThatNeverComesBackFailsAtTheTimeout() {
        racks.hanging.add("a0");
        racks.start(maintenance -> maintenance.setTimeoutMillis(HOUR));

        racks.pass(HOUR - MINUTE);
        assertThat(racks.stored().getStatus().getBatches(0).getMessage()).isEqualTo("the repair hook runs on a0");
        racks.pass(MINUTE);

        assertThat(racks.stored().getStatus().getMessage())
                .isEqualTo("a: node a0: its repair has not ended within 1 h");
    }

    @Test
    void aRackThatRebootsIsNotLostUnlessItsMaintenanceHasEnded() {
        racks.hanging.addAll(List.of("a0", "a1"));
        racks.start(maintenance -> maintenance.setTimeoutMillis(MINUTE));
        for (String node : List.of("a0", "a1")) {
            long epoch = racks.status(node).getEpoch();
            test.cluster.apply(Envelope.newBuilder()
                    .setSuspectNode(SuspectNode.newBuilder().setNode(node).setEpoch(epoch)));
            test.pass(HOUR);
            test.cluster.apply(Envelope.newBuilder()
                    .setLoseNode(LoseNode.newBuilder().setNode(node).setEpoch(epoch)));
        }
        Supplier<List<LostDomain>> lost = () -> LostDomain.among(
                test.state().nodes().stream().map(NodeEntry::node).toList());

        assertThat(lost.get()).isEmpty();
        racks.change(maintenance -> maintenance.setCancelled(true));
        assertThat(lost.get()).hasSize(1);
    }

    @Test
    void faultsAndCordonsFromBeforeStopNothingAndStay() {
        racks.report("a0", BatchRepairTest::failCheck);
        racks.results.put("a0", BatchRepairTest::failCheck);
        test.health("b0", DeviceHealth.DEVICE_HEALTH_UNHEALTHY);
        test.cluster.apply(Envelope.newBuilder()
                .setCordonNode(CordonNode.newBuilder().setNode("c1").setReason("fan noise")));

        racks.start(any -> {});
        racks.pass(HOUR);

        assertThat(racks.phase()).isEqualTo("COMPLETED");
        assertThat(racks.repairs).hasSize(6);
        assertThat(racks.cordoned()).containsExactly("a0", "c1");
        assertThat(racks.status("a0").getCordon().getAutomatic()).isTrue();
        assertThat(racks.status("c1").getCordon().getReason()).isEqualTo("fan noise");
    }

    @Test
    void anUncordonOpensNoNodeInRepairAndAnOperatorsCordonOutlastsIt() {
        racks.start(any -> {});

        test.cluster.apply(
                Envelope.newBuilder().setUncordonNode(UncordonNode.newBuilder().setNode("a0")));
        test.cluster.apply(
                Envelope.newBuilder().setCordonNode(CordonNode.newBuilder().setNode("a1")));

        assertThat(racks.status("a0").getCordon().getMaintenance()).isEqualTo("update");
        racks.pass(HOUR);
        assertThat(racks.cordoned()).containsExactly("a1");
    }

    @Test
    void aRackWithADeadNodeGoesLastAndOneThatIsAllDeadIsWaitedFor() {
        List.of("a0", "b0", "b1").forEach(node -> test.cluster.fence(node, "no power"));

        racks.start(any -> {});
        racks.pass(HOUR);

        assertThat(racks.repairs).containsExactly("c0", "c1", "a1");
        assertThat(racks.stored().getStatus().getBatches(0).getMissedList()).containsExactly("a0");
        assertThat(racks.cordoned()).containsExactly("a0");
        assertThat(racks.stored().getStatus().getMessage()).isEqualTo("b: waits for nodes b[0-1], which are down");
        racks.change(maintenance -> maintenance.addSkip("b0").addSkip("b1"));
        assertThat(racks.phase()).isEqualTo("COMPLETED");
        assertThat(racks.cordoned()).containsExactly("a0", "b0", "b1");
    }

    static Stream<Arguments> refusals() {
        return Stream.of(
                refusal("nodes: absent", Maintenance.Builder::clearLevel),
                refusal("level: ", maintenance -> maintenance.setLevel("row")),
                refusal(
                        "a node that has registered",
                        maintenance -> maintenance.addNodes("a0").addNodes("z9")),
                refusal("node c1 has no repair hook", maintenance -> maintenance.addNodes("c1")),
                refusal("node a0 is in maintenance update", maintenance -> maintenance.addNodes("a0")),
                refusal(
                        "in the future",
                        maintenance -> maintenance.addNodes("b0").setDeadlineMillis(START)),
                refusal(
                        "one of its nodes",
                        maintenance -> maintenance.addNodes("b0").addSkip("b1")),
                refusal("maxUnavailable: -1", maintenance -> maintenance.setMaxUnavailable(-1)),
                refusal("changed", maintenance -> maintenance.setName("update").addNodes("b0")));
    }

    private static Arguments refusal(String text, Consumer<Maintenance.Builder> fields) {
        return Arguments.of(text, fields);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("refusals")
    void aMaintenanceThatCannotWorkIsRefused(String text, Consumer<Maintenance.Builder> fields) {
        racks.report("c1", report -> report.setRepairsMax(0));
        racks.start(maintenance -> maintenance.addNodes("a0"));

        assertThatThrownBy(() -> racks.start(maintenance -> fields.accept(maintenance.setName("other"))))
                .hasMessageContaining(text);
    }
}

package io.surestate.scheduler.maintenance;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.START;
import static io.surestate.scheduler.maintenance.MaintainedRacks.REPAIR;
import static io.surestate.scheduler.maintenance.MaintainedRacks.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RaiseFeatureLevel;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that only the result of a node's hook changes its record, and that operators cannot open a node by accident. */
class UpdatesTest {
    private static MaintainedRacks failedOnA1(int level) {
        MaintainedRacks racks = new MaintainedRacks(level, "a", "b");
        racks.results.put("a1", report -> report.setRepairError("exit code 3"));
        racks.start(any -> {});
        racks.pass(HOUR);
        return racks;
    }

    @ParameterizedTest
    @ValueSource(ints = {13, 14})
    void anUncordonDoesNotMakeAFailedHookPass(int level) {
        MaintainedRacks racks = failedOnA1(level);

        racks.open("a1", "", false);
        racks.change(maintenance -> maintenance.setRetries(1));
        racks.pass(HOUR);

        assertThat(racks.repairs).containsExactly("a0", "a1", "a1");
        assertThat(racks.phase()).isEqualTo("FAILED");
        assertThat(racks.updates())
                .as("a server of the last release stores none")
                .hasSize(level == 13 ? 0 : 2);
    }

    @Test
    void anUncordonBetweenTheResultAndTheNextStepChangesNothing() {
        MaintainedRacks racks = new MaintainedRacks("a");
        racks.start(any -> {});
        racks.report("a0", any -> {});
        racks.report("a1", report -> report.setRepairError("exit code 3"));

        racks.open("a1", "", false);
        racks.step();

        assertThat(racks.updates()).containsExactly("a0 PASSED", "a1 FAILED");
    }

    @Test
    void aRepairThatEndsWithoutAResultHasFailed() {
        MaintainedRacks racks = new MaintainedRacks("a");
        racks.start(any -> {});
        racks.test.cluster.fence("a1", "no power");
        racks.open("a1", "", false);
        racks.register("a1", 4);
        racks.pass(HOUR);

        assertThat(racks.updates()).containsExactly("a0 PASSED", "a1 FAILED");
        assertThat(racks.stored().getStatus().getMessage())
                .isEqualTo("a: node a1: its repair has ended without a result");
    }

    @Test
    void aHookThatFailsAfterItsBatchIsNamedAndRunsAgainToo() {
        MaintainedRacks racks = new MaintainedRacks("a");
        racks.start(any -> {});
        for (String node : List.of("a0", "a1")) {
            racks.report(node, report -> report.setRepairError("exit code 3"));
            racks.step();
        }
        assertThat(racks.stored().getStatus().getBatches(0).getFailedList()).containsExactly("a0", "a1");

        racks.change(maintenance -> maintenance.setRetries(1));
        racks.pass(HOUR);

        assertThat(racks.repairs).containsExactly("a0", "a1", "a0", "a1");
        assertThat(racks.updates()).containsExactly("a0 PASSED", "a1 PASSED");
    }

    @Test
    void aHookThatPassesAfterItsTimeoutDoesNotRunAgain() {
        MaintainedRacks racks = new MaintainedRacks("a");
        racks.start(maintenance -> maintenance.setTimeoutMillis(REPAIR / 2));
        racks.pass(HOUR);

        racks.change(maintenance -> maintenance.setRetries(1));
        racks.pass(HOUR);

        assertThat(racks.repairs).containsExactly("a0", "a1");
        assertThat(racks.phase()).isEqualTo("COMPLETED");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "rack=a", "kubernetes"})
    void aDrainAndItsEndOpenNoFailedNodeAlsoAfterACancellation(String owner) {
        MaintainedRacks racks = failedOnA1(14);
        racks.close("a1", owner, true);
        racks.open("a1", owner, true);
        assertThat(racks.cordoned()).containsExactly("a0", "a1");

        racks.close("a1", owner, true);
        racks.change(maintenance -> maintenance.setCancelled(true));
        racks.open("a1", owner, true);
        assertThat(racks.cordoned()).containsExactly("a1");

        racks.open("a1", "", false);
        assertThat(racks.cordoned()).isEmpty();
    }

    @Test
    void aMissedNodeStaysClosedWhenTheDrainOfItsRackEnds() {
        MaintainedRacks racks = new MaintainedRacks("a");
        racks.close("a0", "rack=a", true);
        racks.test.cluster.fence("a0", "no power");
        racks.start(any -> {});
        racks.pass(HOUR);

        racks.open("a0", "rack=a", true);

        assertThat(racks.updates()).containsExactly("a0 MISSED", "a1 PASSED");
        assertThat(racks.cordoned()).containsExactly("a0");
    }

    @Test
    void aMaintenanceGoesOnWhenTheLevelRises() {
        MaintainedRacks racks = new MaintainedRacks(13, "a", "b");
        racks.test.run(on("b0", "on-b", 3 * HOUR));
        racks.close("b0", "", false);
        racks.start(maintenance -> maintenance.setMaxUnavailable(2).setDeadlineMillis(START + 10 * MINUTE));
        racks.hanging.add("a0");
        racks.results.put("a1", report -> report.setRepairError("exit code 3"));
        assertThat(racks.status("b0").getCordon().hasReplaced()).isTrue();
        racks.report("a1", racks.results.get("a1"));

        racks.test.cluster.apply(Envelope.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(14)));

        assertThat(racks.updates()).containsExactly("a0 ORDERED", "a1 FAILED");
        assertThat(racks.status("b0").getClosuresList())
                .extracting(closure -> closure.getReason() + " " + closure.getDrain())
                .containsExactly("by hand false", "maintenance update true");
        racks.step();
        racks.hanging.clear();
        racks.results.clear();
        racks.change(maintenance -> maintenance.setRetries(1));
        racks.pass(4 * HOUR);
        assertThat(racks.phase()).isEqualTo("COMPLETED");
        assertThat(racks.repairs).containsExactly("a0", "a1", "a1", "b0", "b1");
        assertThat(racks.cordoned()).containsExactly("b0");
    }
}

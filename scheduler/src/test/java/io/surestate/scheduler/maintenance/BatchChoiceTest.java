package io.surestate.scheduler.maintenance;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.START;
import static io.surestate.scheduler.maintenance.MaintainedRacks.REPAIR;
import static io.surestate.scheduler.maintenance.MaintainedRacks.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LoseNode;
import io.surestate.log.v1.SuspectNode;
import io.surestate.scheduler.cluster.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a maintenance waits for racks that are coming back, and goes around the reservations of tenants. */
class BatchChoiceTest {
    private final MaintainedRacks racks = new MaintainedRacks("a", "b");
    private final TestCluster test = racks.test;

    private void reserve(String node, long start, long duration, String... tenants) {
        test.reserve(AdvanceReservation.newBuilder()
                .setName("of-" + node)
                .addNodes(node)
                .addAllTenants(List.of(tenants))
                .setStartMillis(test.now() + start)
                .setDurationMillis(duration));
    }

    @Test
    void aRackThatReturnsTrayByTrayIsUpdatedWhole() {
        List<String> trays = List.of("a0", "a1", "a2", "a3", "a4");
        trays.forEach(tray -> racks.register(tray, 4));
        trays.forEach(tray -> test.cluster.fence(tray, "no power"));
        racks.start(any -> {});
        racks.pass(HOUR);

        racks.register("a0", 4);
        racks.pass(HOUR);
        assertThat(racks.stored().getStatus().getMessage()).isEqualTo("a: waits for nodes a[1-4], which are down");
        for (String tray : trays.subList(1, 5)) {
            racks.register(tray, 4);
            racks.pass(9 * MINUTE);
        }
        racks.pass(HOUR);

        assertThat(racks.repairs).containsExactly("b0", "b1", "a0", "a1", "a2", "a3", "a4");
        assertThat(racks.cordoned()).isEmpty();
    }

    @Test
    void aTrayThatHasJustFallenSilentGetsTimeToReturn() {
        test.pass(HOUR);
        long epoch = racks.status("a0").getEpoch();
        test.cluster.apply(Envelope.newBuilder()
                .setSuspectNode(SuspectNode.newBuilder().setNode("a0").setEpoch(epoch)));
        test.pass(MINUTE);
        test.cluster.apply(Envelope.newBuilder()
                .setLoseNode(LoseNode.newBuilder().setNode("a0").setEpoch(epoch)));

        racks.start(maintenance -> maintenance.setMaxUnavailable(2));
        racks.pass(8 * MINUTE);
        assertThat(racks.stored().getStatus().getBatches(0).getMessage())
                .isEqualTo("waits for node a0, which is down and may be about to return");

        racks.pass(2 * MINUTE);
        assertThat(racks.repairs).containsExactly("b0", "b1", "a1");
    }

    @Test
    void theFabricOfARackThatIsStartingIsNoExcuseAfterTheRepair() {
        test.conditions("a1", "nvlink-fabric");
        racks.start(any -> {});
        racks.pass(MINUTE);
        test.conditions("a1");
        racks.pass(REPAIR + 2 * MINUTE);

        test.conditions("a1", "nvlink-fabric");
        racks.pass(HOUR);

        assertThat(racks.phase() + " " + racks.batches()).isEqualTo("FAILED FAILED DONE");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5 * MINUTE})
    void aReservedRackWaitsForTheEndOfTheWindow(long start) {
        reserve("a1", start, 3 * HOUR, "t");
        racks.start(any -> {});

        racks.pass(3 * HOUR - MINUTE);
        assertThat(racks.repairs).containsExactly("b0", "b1");
        assertThat(racks.stored().getStatus().getMessage()).isEqualTo("a: waits for the end of reservation of-a1");

        racks.pass(HOUR);
        assertThat(racks.phase()).isEqualTo("COMPLETED");
    }

    @Test
    void aRackDoesNotEmptyIntoAWindow() {
        test.run(on("a0", "on-a", 2 * HOUR));
        test.run(on("b0", "on-b", 4 * HOUR));
        reserve("a1", 2 * HOUR + MINUTE, HOUR, "t");

        racks.start(any -> {});

        assertThat(racks.batches()).isEqualTo("PENDING EMPTYING");
    }

    @Test
    void aDistantWindowAndOneForMaintenanceHoldUpNothing() {
        reserve("a1", 5 * HOUR, HOUR, "t");
        reserve("b1", 0, 5 * HOUR);

        racks.start(maintenance -> maintenance.setMaxUnavailable(2));

        assertThat(racks.batches()).isEqualTo("REPAIRING REPAIRING");
    }

    @Test
    void aDeadlineTakesAReservedRackLast() {
        reserve("a1", 0, 100 * HOUR, "t");
        racks.start(maintenance -> maintenance.setDeadlineMillis(START + 30 * MINUTE));

        racks.pass(30 * MINUTE);

        assertThat(racks.repairs).containsExactly("b0", "b1", "a0", "a1");
    }
}

package io.surestate.testkit.example;

import io.surestate.api.v1.ConfirmHoldRequest;
import io.surestate.api.v1.ConfirmHoldResponse;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.HoldPlanRequest;
import io.surestate.api.v1.HoldPlanResponse;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Plan;
import io.surestate.client.ClusterClient;
import io.surestate.client.ClusterPicture;
import io.surestate.client.ClusterView;
import io.surestate.client.FreeResources;
import java.time.Duration;
import java.util.Optional;

/** Holds devices under a name, without a job, and binds them when something else is settled. Not thread-safe. */
final class OwnReservation {
    private static final Duration CALL_MAX = Duration.ofSeconds(10);
    private static final long HELD_MILLIS = 30_000;
    private static final int WHOLE = 1_000;

    private final ClusterClient client;
    private final ClusterView view;

    OwnReservation(ClusterClient client, ClusterView view) {
        this.client = client;
        this.view = view;
    }

    /** The hold's id; empty = there is no room, or not any more. */
    Optional<String> reserve(String name, int devices, Runnable settle) {
        ClusterPicture now = view.picture();
        Optional<Plan> plan = now.nodes().stream()
                .flatMap(node -> now.free(node.getName()).stream())
                .filter(FreeResources::schedulable)
                .flatMap(free -> place(free, devices).stream())
                .findFirst()
                .map(placement -> Plan.newBuilder()
                        .setScheduler("notebooks")
                        .setSeenRevision(now.revision())
                        .addGangs(GangPlacement.newBuilder().setName(name).addPlacements(placement))
                        .build());
        if (plan.isEmpty()) {
            return Optional.empty();
        }
        HoldPlanRequest request = HoldPlanRequest.newBuilder()
                .setPlan(plan.get())
                .setTtlMillis(HELD_MILLIS)
                .build();
        HoldPlanResponse held = client.call(LedgerGrpc.getHoldPlanMethod(), request, CALL_MAX);
        if (!held.hasHold()) {
            return Optional.empty();
        }
        settle.run();
        ConfirmHoldResponse confirmed = client.call(
                LedgerGrpc.getConfirmHoldMethod(),
                ConfirmHoldRequest.newBuilder().setHold(held.getHold().getId()).build(),
                CALL_MAX);
        // With conflicts nothing was bound, such as where a node was lost meanwhile; the hold ends with its time.
        return confirmed.getConflictsCount() == 0 ? Optional.of(held.getHold().getId()) : Optional.empty();
    }

    private static Optional<Placement> place(FreeResources free, int devices) {
        Placement.Builder placement = Placement.newBuilder()
                .setNode(free.node().getName())
                .setNodeEpoch(free.node().getStatus().getEpoch());
        free.node().getSpec().getDevicesList().stream()
                .filter(device -> free.deviceMilli(device.getOrdinal()) == WHOLE)
                .limit(devices)
                .forEach(device -> placement
                        .getClaimBuilder()
                        .addDevicesBuilder()
                        .setOrdinal(device.getOrdinal())
                        .setMilli(WHOLE));
        return placement.getClaim().getDevicesCount() == devices ? Optional.of(placement.build()) : Optional.empty();
    }
}

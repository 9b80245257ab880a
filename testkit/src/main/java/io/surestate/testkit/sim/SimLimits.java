package io.surestate.testkit.sim;

import io.surestate.api.Quotas;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.QueueSettings;
import io.surestate.api.v1.Tenant;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.SetQueueSettings;
import io.surestate.server.api.Authorizer;
import io.surestate.statemachine.resource.ResourceKinds;

/**
 * Keeps changing a quota and a reservation, and the setting that decides below feature level 14 whether they bind external schedulers.
 * Not thread-safe.
 */
final class SimLimits {
    private static final String TENANT = Authorizer.DEFAULT_TENANT;
    private static final int PAUSE_MILLIS = 3_000;
    private static final int OFF_ONE_IN = 8;
    private static final int WINDOW_MILLIS = 10_000;

    private final SimWorld world;

    SimLimits(SimWorld world) {
        this.world = world;
    }

    /** Once the faults are over, neither the quota nor the reservation holds back any job. */
    void begin() {
        SimResources resources = new SimResources(world);
        resources.keep(
                this::tenant,
                state -> state.policy().ancestry(TENANT).stream()
                        .allMatch(tenant -> Quotas.amounts(tenant.getMax()).isEmpty()));
        resources.keep(
                this::reservation,
                state -> state.policy().reservations().stream().allMatch(one -> one.getTenantsCount() > 0));
        switchSetting();
    }

    private void switchSetting() {
        if (world.faults().over()) {
            return;
        }
        QueueSettings.Builder setting = QueueSettings.newBuilder()
                .setLimitExternalSchedulers(world.random().nextInt(OFF_ONE_IN) > 0);
        world.client()
                .ask(
                        Envelope.newBuilder()
                                .setSetQueueSettings(
                                        SetQueueSettings.newBuilder().setSettings(setting)),
                        done -> {});
        world.events().after(1 + world.random().nextInt(PAUSE_MILLIS), "", this::switchSetting);
    }

    private ConfigResource tenant() {
        Tenant.Builder tenant = Tenant.newBuilder().setName(TENANT);
        if (!world.faults().over()) {
            tenant.getMaxBuilder()
                    .setCpuMillicores(1_000L * (1 + world.random().nextInt(12)))
                    .addDevicesBuilder()
                    .setName("gpu")
                    .setAmount(1 + world.random().nextInt(4));
        }
        return ResourceKinds.TENANT
                .wrap(ResourceKinds.TENANT.admit(tenant.build()))
                .build();
    }

    private ConfigResource reservation() {
        long now = world.leader()
                .map(leader -> leader.applyLoop().views().newest().state().meta())
                .map(meta -> meta.getTimeMillis() + meta.getWallOffsetMillis())
                .orElse(0L);
        AdvanceReservation.Builder reservation = AdvanceReservation.newBuilder()
                .setName("maintenance")
                .addNodes(world.pick(world.nodes()).name())
                .setStartMillis(Math.max(0, now + world.random().nextInt(WINDOW_MILLIS)))
                .setDurationMillis(WINDOW_MILLIS);
        if (world.faults().over()) {
            reservation.addTenants(TENANT);
        }
        return ResourceKinds.RESERVATION
                .wrap(ResourceKinds.RESERVATION.admit(reservation.build()))
                .build();
    }
}

package io.surestate.statemachine.state;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.AutoSize;
import io.surestate.api.v1.ClusterSettings;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.IdlePolicy;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantLimits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The tenants and advance reservations of a state. */
public final class SchedulingPolicy {
    private final ResourceTable table;

    SchedulingPolicy(ResourceTable table) {
        this.table = table;
    }

    public Optional<Tenant> tenant(String name) {
        return Optional.ofNullable(table.of(KindCase.TENANT, Tenant.class).get(name));
    }

    /** The tenant and its ancestors, the nearest first; empty if it was not created. */
    public List<Tenant> ancestry(String name) {
        List<Tenant> line = new ArrayList<>();
        for (Optional<Tenant> at = tenant(name);
                at.isPresent();
                at = tenant(at.get().getParent())) {
            line.add(at.get());
        }
        return line;
    }

    /** The amounts that are learned for a tenant's jobs: its own, or the nearest ancestor's. */
    public List<AutoSize> autoSize(String name) {
        return ancestry(name).stream()
                .map(Tenant::getAutoSizeList)
                .filter(amounts -> !amounts.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    /** The limits in effect for a tenant: each is its own, or the nearest ancestor's, or that of the cluster's settings. */
    public TenantLimits limits(String name) {
        TenantLimits limits = TenantLimits.getDefaultInstance();
        for (Tenant tenant : ancestry(name)) {
            limits = overriding(tenant.getLimits(), limits);
        }
        for (ClusterSettings settings :
                table.of(KindCase.SETTINGS, ClusterSettings.class).values()) {
            limits = overriding(settings.getTenantLimits(), limits);
        }
        return limits;
    }

    /** The idle policy in effect for a tenant: its own, or the nearest ancestor's. */
    public Optional<IdlePolicy> idlePolicy(String name) {
        return tenant(name)
                .flatMap(tenant ->
                        tenant.hasIdlePolicy() ? Optional.of(tenant.getIdlePolicy()) : idlePolicy(tenant.getParent()));
    }

    private static TenantLimits overriding(TenantLimits inherited, TenantLimits own) {
        return inherited.getSerializedSize() == 0
                ? own
                : inherited.toBuilder().mergeFrom(own).build();
    }

    /** By name. */
    public Collection<Tenant> tenants() {
        return table.of(KindCase.TENANT, Tenant.class).values();
    }

    /** Returns the stored reservations by name, and then those of rolling maintenances. */
    public Collection<AdvanceReservation> reservations() {
        Collection<AdvanceReservation> stored =
                table.of(KindCase.RESERVATION, AdvanceReservation.class).values();
        List<AdvanceReservation> rolling = maintenanceReservations();
        return rolling.isEmpty()
                ? stored
                : Stream.concat(stored.stream(), rolling.stream()).toList();
    }

    /** Returns the reservations of the batches that rolling maintenances are emptying. */
    public List<AdvanceReservation> maintenanceReservations() {
        Collection<Maintenance> all =
                table.of(KindCase.MAINTENANCE, Maintenance.class).values();
        return all.isEmpty()
                ? List.of()
                : all.stream()
                        .flatMap(one -> one.getStatus().getReservationsList().stream())
                        .toList();
    }

    /** True only if no tenant and no reservation differs; cheap, for states derived from one another. */
    public boolean isSameAs(SchedulingPolicy other) {
        return table.shares(KindCase.TENANT, other.table)
                && table.shares(KindCase.RESERVATION, other.table)
                && (table.shares(KindCase.MAINTENANCE, other.table)
                        || maintenanceReservations().equals(other.maintenanceReservations()));
    }
}

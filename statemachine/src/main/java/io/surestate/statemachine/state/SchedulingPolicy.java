package io.surestate.statemachine.state;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.Tenant;
import java.util.Collection;
import java.util.Optional;

/** The tenants and advance reservations of a state. */
public final class SchedulingPolicy {
    private final ResourceTable table;

    SchedulingPolicy(ResourceTable table) {
        this.table = table;
    }

    public Optional<Tenant> tenant(String name) {
        return Optional.ofNullable(table.of(KindCase.TENANT, Tenant.class).get(name));
    }

    /** By name. */
    public Collection<Tenant> tenants() {
        return table.of(KindCase.TENANT, Tenant.class).values();
    }

    /** By name. */
    public Collection<AdvanceReservation> reservations() {
        return table.of(KindCase.RESERVATION, AdvanceReservation.class).values();
    }

    /** True only if no tenant and no reservation differs; cheap, for states derived from one another. */
    public boolean isSameAs(SchedulingPolicy other) {
        return table.shares(KindCase.TENANT, other.table) && table.shares(KindCase.RESERVATION, other.table);
    }
}

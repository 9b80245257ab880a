package io.surestate.statemachine.state;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Tenant;
import java.util.Collection;
import java.util.Optional;
import org.pcollections.TreePMap;

/** The tenants and advance reservations that operators created. Immutable; a change makes another instance. */
public final class SchedulingPolicy {
    static final SchedulingPolicy EMPTY = new SchedulingPolicy(TreePMap.empty(), TreePMap.empty());

    private final TreePMap<String, Tenant> tenants;
    private final TreePMap<String, AdvanceReservation> reservations;

    private SchedulingPolicy(TreePMap<String, Tenant> tenants, TreePMap<String, AdvanceReservation> reservations) {
        this.tenants = tenants;
        this.reservations = reservations;
    }

    public Optional<Tenant> tenant(String name) {
        return Optional.ofNullable(tenants.get(name));
    }

    /** By name. */
    public Collection<Tenant> tenants() {
        return tenants.values();
    }

    public Optional<AdvanceReservation> reservation(String name) {
        return Optional.ofNullable(reservations.get(name));
    }

    /** By name. */
    public Collection<AdvanceReservation> reservations() {
        return reservations.values();
    }

    SchedulingPolicy with(Tenant tenant) {
        return new SchedulingPolicy(tenants.plus(tenant.getName(), tenant), reservations);
    }

    SchedulingPolicy withoutTenant(String name) {
        return new SchedulingPolicy(tenants.minus(name), reservations);
    }

    SchedulingPolicy with(AdvanceReservation reservation) {
        return new SchedulingPolicy(tenants, reservations.plus(reservation.getName(), reservation));
    }

    SchedulingPolicy withoutReservation(String name) {
        return new SchedulingPolicy(tenants, reservations.minus(name));
    }
}

package io.surestate.statemachine.decision;

import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RequestKey;

/**
 * The identity behind a command.
 *
 * @param tenant whose resources it may modify; empty = all, for the leader's internal commands only
 * @param ownServicesOnly whether it may put and delete only the services that it owns
 * @param anyOwner whether it may act on the holds and named allocations of others
 */
public record Caller(String tenant, String principal, boolean ownServicesOnly, boolean anyOwner) {
    public Caller(String tenant, String principal) {
        this(tenant, principal, false, false);
    }

    public static Caller of(Envelope envelope) {
        return new Caller(
                envelope.getTenant(), envelope.getPrincipal(), envelope.getOwnServicesOnly(), envelope.getAnyOwner());
    }

    /** The key of one of its requests. */
    public RequestKey request(String requestId) {
        return RequestKey.newBuilder()
                .setTenant(tenant)
                .setPrincipal(principal)
                .setRequestId(requestId)
                .build();
    }

    /** Whether it may touch what belongs to a tenant. */
    public boolean mayTouch(String owner) {
        return tenant.isEmpty() || tenant.equals(owner);
    }
}

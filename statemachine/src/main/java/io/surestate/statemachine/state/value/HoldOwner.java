package io.surestate.statemachine.state.value;

/** What the limit on holds applies to: a tenant, or a principal within one. */
public record HoldOwner(String key) {
    public static HoldOwner tenant(String tenant) {
        return new HoldOwner(tenant);
    }

    public static HoldOwner principal(String tenant, String principal) {
        return new HoldOwner(tenant + "/" + principal);
    }
}

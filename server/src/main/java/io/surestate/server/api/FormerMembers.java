package io.surestate.server.api;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.history.Order;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.row.IndexRows;
import io.surestate.statemachine.state.value.JobTerm;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** Holds the rules for a Unix login that is in no tenant any more. It sees and ends what it owns, and starts nothing. */
public final class FormerMembers {
    /** This is the tenant of such an identity, because the empty name would mean all. No tenant can have this name. */
    public static final String NO_TENANT = "-";

    private static final Set<Permission> PERMISSIONS = EnumSet.of(
            Permission.STATUS,
            Permission.HEALTH,
            Permission.IDENTITY,
            Permission.READ,
            Permission.ENDPOINTS,
            Permission.OWN_REQUESTS,
            Permission.CANCEL);
    private static final Set<String> CALLS = Set.of("ReadOutput", "FetchFiles", "SignalJob", "DeleteResources");

    private FormerMembers() {}

    public static boolean includes(Identity caller) {
        return caller.getTenant().equals(NO_TENANT);
    }

    /** A running job goes on, so it may still start steps and requeue itself. */
    static boolean mayCall(Identity caller, Permission permission, String action) {
        boolean inJob = caller.getHost().startsWith(Authorizer.NODE_PREFIX);
        return PERMISSIONS.contains(permission)
                || CALLS.contains(action)
                || (inJob && (permission == Permission.EXEC || permission == Permission.REQUEUE));
    }

    /** Returns whether the account has a service, or a job that is live or in history. It reads the store. */
    public static boolean ownsAnything(StateView view, String account) {
        JobTerm owner = new JobTerm(JobTerm.Field.OWNER, account);
        return !view.state().jobUids(owner).isEmpty()
                || ResourceKinds.SERVICE.in(view.state()).values().stream()
                        .anyMatch(service -> service.getPrincipal().equals(account))
                || view.history()
                        .jobUids(Optional.of(owner), new IndexRows.Period(0, Long.MAX_VALUE), Order.NEWEST_FIRST)
                        .seek(Order.NEWEST_FIRST.start())
                        .isPresent();
    }

    public static Refused refusal(Identity caller) {
        return Refused.of(
                ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                "account " + caller.getPrincipal()
                        + ": in no tenant (expected: the account or one of its groups among the members of a tenant; ask an operator)");
    }
}

package io.surestate.server.api;

import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.OwnerCredential;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.Token;
import io.surestate.api.v1.UnixMembers;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;

/** Records what allows a caller to submit a job, and tells later whether that still holds. Pure. */
public final class OwnerCredentials {
    private OwnerCredentials() {}

    /** Returns whether the caller has a stored token. Those always expire. */
    public static boolean isStored(Identity caller) {
        return caller.getMethod() == AuthMethod.AUTH_METHOD_TOKEN && caller.getExpiresMillis() != 0;
    }

    /** A stored token loses its row only after it was revoked. */
    public static boolean isRevoked(ClusterState state, String credentialId, boolean stored) {
        return state.token(credentialId).map(Token::getRevoked).orElse(stored);
    }

    public static OwnerCredential of(ClusterState state, Identity caller, String tenant) {
        OwnerCredential.Builder credential = OwnerCredential.newBuilder()
                .setId(caller.getCredentialId())
                .setStored(isStored(caller))
                .setOperator(Authorizer.isLoginOperator(caller))
                .setPortalTenant(caller.getRole() == Role.ROLE_PORTAL ? caller.getTenant() : "");
        UnixMembers admitted = admitted(state, credential.getOperator(), tenant);
        if (Authorizer.isLogin(caller) && !admitted.getAccountsList().contains(caller.getPrincipal())) {
            credential.addAllGroups(admitted.getGroupsList());
        }
        return credential.build();
    }

    /** Throws {@link Refused} if the owner of this job may have lost the right to submit it. An expiry does not count. */
    public static void require(ClusterState state, Job parent) {
        OwnerCredential credential = parent.getCredential();
        if (isRevoked(state, credential.getId(), credential.getStored())) {
            throw denied(parent, "has submitted it with the credential " + credential.getId() + ", which is revoked");
        }
        if ((parent.hasLogin() && !isMember(state, parent)) || !isBelowPortal(state, parent)) {
            throw denied(parent, "may no longer be in tenant " + parent.getTenant());
        }
    }

    /** The servers do not know an account's groups, so each one that could have admitted it must remain. */
    private static boolean isMember(ClusterState state, Job job) {
        OwnerCredential credential = job.getCredential();
        UnixMembers admitted = admitted(state, credential.getOperator(), job.getTenant());
        return admitted.getAccountsList().contains(job.getPrincipal())
                || (credential.getGroupsCount() > 0
                        && admitted.getGroupsList().containsAll(credential.getGroupsList()));
    }

    private static UnixMembers admitted(ClusterState state, boolean operator, String tenant) {
        return operator
                ? ResourceKinds.ACCESS.of(state).getOperators()
                : ResourceKinds.TENANT
                        .in(state)
                        .getOrDefault(tenant, Tenant.getDefaultInstance())
                        .getMembers();
    }

    private static boolean isBelowPortal(ClusterState state, Job job) {
        String top = job.getCredential().getPortalTenant();
        return top.isEmpty()
                || top.equals(job.getTenant())
                || state.policy().ancestry(job.getTenant()).stream()
                        .anyMatch(above -> above.getParent().equals(top));
    }

    private static Refused denied(Job parent, String why) {
        return Refused.of(
                ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                "job " + parent.getName() + ": its owner " + parent.getPrincipal() + " " + why
                        + " (expected: a parent that its owner could still submit)");
    }
}

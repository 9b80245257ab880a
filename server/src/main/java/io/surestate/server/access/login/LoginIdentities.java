package io.surestate.server.access.login;

import io.surestate.api.Roles;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.UnixMembers;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.FormerMembers;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.tls.LoginToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides who a verified login token is. A login host vouches for any ordinary account. A node vouches only for the owners of
 * its tasks, within the tenants that they had when they submitted them, and never for an operator. Thread-safe.
 */
public final class LoginIdentities {
    private record Index(SortedMap<String, Tenant> tenants, UnixMembers operators, Memberships memberships) {}

    private volatile @Nullable Index index;

    /**
     * Throws {@link Refused}. An account in no tenant gets {@link FormerMembers#NO_TENANT}.
     *
     * @param host the identity in the certificate that signed the token
     */
    public Identity of(ClusterState state, LoginToken token, Identity host) {
        boolean byNode = host.getRole() == Role.ROLE_AGENT;
        if (!byNode && host.getRole() != Role.ROLE_LOGIN) {
            throw unauthenticated(
                    "login token: signed by " + host.getPrincipal() + " (expected: a login host or a node)");
        }
        Roles.accountProblem("account", token.account()).ifPresent(problem -> {
            throw unauthenticated(problem);
        });
        Memberships memberships = memberships(state);
        List<String> tenants = new ArrayList<>(memberships.tenantsOf(token));
        if (byNode) {
            tenants.retainAll(tenantsOnNode(state, host, token.account()));
        }
        String preferred = ResourceKinds.USER.of(state, token.account()).getDefaultTenant();
        if (tenants.remove(preferred)) {
            tenants.add(0, preferred);
        }
        boolean operator = !byNode && memberships.isOperator(token);
        return Identity.newBuilder()
                .setPrincipal(token.account())
                .setRole(operator ? Role.ROLE_OPERATOR : Role.ROLE_MEMBER)
                .setTenant(operator ? "" : tenants.stream().findFirst().orElse(FormerMembers.NO_TENANT))
                .addAllTenants(tenants)
                .setMethod(AuthMethod.AUTH_METHOD_LOGIN)
                .setHost(host.getPrincipal())
                .setCredentialId(host.getCredentialId())
                .setExpiresMillis(token.expires().toEpochMilli())
                .build();
    }

    private static Set<String> tenantsOnNode(ClusterState state, Identity node, String account) {
        Set<String> tenants = state
                .node(node.getPrincipal().substring(Authorizer.NODE_PREFIX.length()))
                .filter(entry -> entry.node().getStatus().getState() != NodeState.NODE_STATE_LOST)
                .stream()
                .flatMap(entry -> entry.allocations().stream())
                .flatMap(allocation -> state.job(allocation.getTask().getJobUid()).stream())
                .map(JobEntry::job)
                .filter(job -> job.hasLogin() && job.getPrincipal().equals(account))
                .flatMap(LoginIdentities::tenantsOf)
                .collect(Collectors.toSet());
        if (tenants.isEmpty()) {
            throw unauthenticated("account " + account + ": no task on " + node.getPrincipal()
                    + " (expected: a command inside a job, or on a login host)");
        }
        return tenants;
    }

    private static Stream<String> tenantsOf(Job job) {
        return Stream.concat(Stream.of(job.getTenant()), job.getLogin().getTenantsList().stream());
    }

    @SuppressWarnings("ReferenceEquality") // The state shares what has not changed.
    private Memberships memberships(ClusterState state) {
        SortedMap<String, Tenant> tenants = ResourceKinds.TENANT.in(state);
        UnixMembers operators = ResourceKinds.ACCESS.of(state).getOperators();
        Index known = index;
        if (known == null || known.tenants() != tenants || known.operators() != operators) {
            known = new Index(tenants, operators, new Memberships(tenants.values(), operators));
            index = known;
        }
        return known.memberships();
    }

    private static Refused unauthenticated(String message) {
        return Refused.of(ErrorCode.ERROR_CODE_UNAUTHENTICATED, message);
    }
}

package io.surestate.server.access.auth;

import io.surestate.api.Roles;
import io.surestate.api.Tokens;
import io.surestate.api.access.Portals;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.Tenant;
import io.surestate.server.api.Problems;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives a portal the tenants of its subtree, and the principal of the person whom it names. Thread-safe. */
final class PortalIdentities {
    private record Index(SortedMap<String, Tenant> tenants, Map<String, List<String>> subtrees) {}

    private volatile @Nullable Index index;

    /** Returns the identity under which a call runs. Throws {@link Refused} if the caller may not name this person. */
    Identity of(ClusterState state, Identity caller, Optional<String> person) {
        if (caller.getRole() != Role.ROLE_PORTAL) {
            if (person.isPresent()) {
                throw Refused.of(
                        ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                        "on behalf of: " + caller.getPrincipal() + " has role " + Roles.name(caller.getRole())
                                + " (expected: portal)");
            }
            return caller;
        }
        // An empty name is refused too, because a call without a person reaches the jobs of all.
        Problems.require(person.flatMap(name -> Roles.accountProblem("on behalf of", name))
                .map(Tokens::redact));
        return caller.toBuilder()
                .setPrincipal(person.map(name -> Portals.principal(caller.getPrincipal(), name))
                        .orElse(caller.getPrincipal()))
                .clearTenants()
                .addAllTenants(subtree(state, caller.getTenant()))
                .build();
    }

    /** Returns why a stream must end: its portal has lost a tenant, or it is a watch and would miss one that the portal has gained. */
    Optional<Refused> outdated(ClusterState state, Identity caller, boolean isWatch) {
        if (caller.getRole() != Role.ROLE_PORTAL) {
            return Optional.empty();
        }
        List<String> now = subtree(state, caller.getTenant());
        boolean valid = now.equals(caller.getTenantsList())
                || (!isWatch && Set.copyOf(now).containsAll(caller.getTenantsList()));
        return valid
                ? Optional.empty()
                : Optional.of(Refused.of(
                        ErrorCode.ERROR_CODE_UNAVAILABLE,
                        "stream: the tenants below " + caller.getTenant() + " have changed (expected: reconnect)"));
    }

    /** The top tenant comes first, and need not have been created. */
    @SuppressWarnings("ReferenceEquality") // The state shares what has not changed.
    private List<String> subtree(ClusterState state, String top) {
        SortedMap<String, Tenant> tenants = ResourceKinds.TENANT.in(state);
        Index known = index;
        if (known == null || known.tenants() != tenants) {
            known = new Index(tenants, new ConcurrentHashMap<>());
            index = known;
        }
        return known.subtrees()
                .computeIfAbsent(
                        top,
                        first -> Stream.concat(
                                        Stream.of(top),
                                        tenants.values().stream()
                                                .filter(tenant -> state.policy().ancestry(tenant.getName()).stream()
                                                        .anyMatch(above -> above.getParent()
                                                                .equals(top)))
                                                .map(Tenant::getName))
                                .toList());
    }
}

package io.surestate.api;

import io.surestate.api.v1.Role;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Role names, and the rules for the name and tenant of a token or client certificate. */
public final class Roles {
    /** The principal of every caller where authentication is off. */
    public static final String ANONYMOUS = "anonymous";

    /** The principal of the cluster's own decisions. */
    public static final String LEADER = "leader";

    /** The roles of people and programs, for messages and help texts. */
    public static final String CLIENT_ROLES = "admin, operator, scheduler, user, viewer or metrics";

    private static final Pattern PRINCIPAL = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._@-]{0,63}");

    private Roles() {}

    /** The name in certificates, flags and messages, such as {@code admin}. */
    public static String name(Role role) {
        return role.name().replace("ROLE_", "").toLowerCase(Locale.ROOT);
    }

    public static Optional<Role> named(String name) {
        return EnumSet.range(Role.ROLE_ADMIN, Role.ROLE_METRICS).stream()
                .filter(role -> name(role).equals(name))
                .findFirst();
    }

    /** Why a person or program cannot have this identity. Names have no colon, which marks nodes, servers and OIDC users. */
    public static Optional<String> clientProblem(String name, Role role, String tenant) {
        if (!PRINCIPAL.matcher(name).matches() || name.equals(ANONYMOUS) || name.equals(LEADER)) {
            return Optional.of(Names.message(
                    "name", name, "1-64 letters, digits or . _ @ -, other than " + ANONYMOUS + " and " + LEADER));
        }
        return switch (role) {
            case ROLE_ADMIN, ROLE_OPERATOR, ROLE_METRICS ->
                tenant.isEmpty()
                        ? Optional.empty()
                        : Optional.of(Names.message("tenant", tenant, "none: role " + name(role) + " is cluster-wide"));
            case ROLE_SCHEDULER, ROLE_VIEWER ->
                tenant.isEmpty() ? Optional.empty() : Names.subdomainProblem("tenant", tenant);
            case ROLE_USER ->
                tenant.isEmpty()
                        ? Optional.of("tenant: absent (expected: the tenant of the user)")
                        : Names.subdomainProblem("tenant", tenant);
            default -> Optional.of(Names.message("role", name(role), CLIENT_ROLES));
        };
    }
}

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

    /** The principal of the bootstrap token. */
    public static final String BOOTSTRAP = "admin";

    /** The roles of people and programs, for messages and help texts. */
    public static final String CLIENT_ROLES =
            "admin, operator, scheduler, user, member, portal, viewer, router or metrics";

    /** The role of a person or program for which none is named. */
    public static final Role DEFAULT = Role.ROLE_MEMBER;

    private static final Pattern PRINCIPAL = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._@-]{0,63}");

    private Roles() {}

    /** The name in certificates, flags and messages, such as {@code admin}. */
    public static String name(Role role) {
        return role.name().replace("ROLE_", "").toLowerCase(Locale.ROOT);
    }

    public static Optional<Role> named(String name) {
        return EnumSet.range(Role.ROLE_ADMIN, Role.ROLE_ROUTER).stream()
                .filter(role -> name(role).equals(name))
                .findFirst();
    }

    public static Role orDefault(Role requested) {
        return requested == Role.ROLE_UNSPECIFIED ? DEFAULT : requested;
    }

    /** Why a Unix account of this name cannot be a principal. */
    public static Optional<String> accountProblem(String field, String name) {
        return isClientName(name) && !name.equals(BOOTSTRAP) && !name.equals("root")
                ? Optional.empty()
                : Optional.of(Names.message(
                        field, name, "1-64 letters, digits or . _ @ -, other than root, admin, anonymous and leader"));
    }

    private static boolean isClientName(String name) {
        return PRINCIPAL.matcher(name).matches() && !name.equals(ANONYMOUS) && !name.equals(LEADER);
    }

    /** Why a person or program cannot have this identity. Names have no colon, which marks nodes, servers and OIDC users. */
    public static Optional<String> clientProblem(String name, Role role, String tenant) {
        if (!isClientName(name)) {
            return Optional.of(Names.message(
                    "name", name, "1-64 letters, digits or . _ @ -, other than " + ANONYMOUS + " and " + LEADER));
        }
        return switch (role) {
            case ROLE_ADMIN, ROLE_OPERATOR, ROLE_METRICS ->
                tenant.isEmpty()
                        ? Optional.empty()
                        : Optional.of(Names.message("tenant", tenant, "none: role " + name(role) + " is cluster-wide"));
            case ROLE_SCHEDULER, ROLE_VIEWER, ROLE_ROUTER ->
                tenant.isEmpty() ? Optional.empty() : Names.subdomainProblem("tenant", tenant);
            case ROLE_USER, ROLE_MEMBER ->
                tenant.isEmpty()
                        ? Optional.of("tenant: absent (expected: the tenant of the user)")
                        : Names.subdomainProblem("tenant", tenant);
            case ROLE_PORTAL ->
                tenant.isEmpty()
                        ? Optional.of("tenant: absent (expected: the top tenant of the portal)")
                        : Names.subdomainProblem("tenant", tenant);
            default -> Optional.of(Names.message("role", name(role), CLIENT_ROLES));
        };
    }
}

package io.surestate.server.access.oidc;

import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.v1.Role;
import io.surestate.manifest.oidc.OidcProvider;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An OpenID Connect provider whose tokens are accepted.
 *
 * @param issuer The provider's https URL, exactly as in the {@code iss} claim. Required.
 * @param audience Value that the {@code aud} claim must contain: the client id registered for this cluster. Required.
 * @param ca Path of a PEM file with the authorities of the provider's HTTPS certificate. Default: those that the JVM trusts.
 * @param usernameClaim Claim that names the user. With {@code email}, {@code email_verified} must be true or absent. Default: {@code sub}.
 * @param requireEmailVerified With {@code email} as a claim, also refuse tokens that have no {@code email_verified}. Default: false.
 * @param principalPrefix Prefix of the principal: up to 31 lower-case letters, digits or hyphens, then a colon. Each issuer needs its own. Default: {@code oidc:}.
 * @param groupsClaim Claim with the user's groups, as a list or one string. Default: {@code groups}.
 * @param bindings Roles of groups, at least one. The first that matches applies; users who match none are refused. Required.
 */
public record OidcIssuer(
        String issuer,
        String audience,
        String ca,
        String usernameClaim,
        boolean requireEmailVerified,
        String principalPrefix,
        String groupsClaim,
        List<Binding> bindings) {
    private static final String KEY = "auth.oidc.";

    /**
     * Grants a role to a group.
     *
     * @param group Group name, exactly as in the groups claim. Required.
     * @param role One of {@code admin}, {@code operator}, {@code scheduler}, {@code user}, {@code member}, {@code portal}, {@code viewer}, {@code router} and {@code metrics}. Default: {@code member}.
     * @param tenant Tenant to which the role is confined; {@code user}, {@code member} and {@code portal} need one, {@code admin} and {@code operator} take none. Default: all tenants.
     */
    public record Binding(String group, String role, String tenant) {
        public Binding {
            group = required("bindings.group", group);
            role = orDefault(role, Roles.name(Roles.DEFAULT));
            tenant = orDefault(tenant, "");
            Optional<Role> known = Roles.named(role);
            if (known.isEmpty()) {
                throw invalid(Names.message("bindings.role", role, Roles.CLIENT_ROLES));
            }
            Roles.clientProblem("oidc", known.get(), tenant).ifPresent(problem -> {
                throw invalid("bindings." + problem);
            });
        }
    }

    public OidcIssuer {
        issuer = required("issuer", issuer);
        OidcProvider.urlProblem("issuer", issuer).ifPresent(problem -> {
            throw invalid(problem);
        });
        audience = required("audience", audience);
        ca = orDefault(ca, "");
        usernameClaim = orDefault(usernameClaim, "sub");
        principalPrefix = orDefault(principalPrefix, "oidc:");
        if (!principalPrefix.matches("(?!node:|server:|job:)[a-z0-9-]{1,31}:")) {
            throw invalid(Names.message(
                    "principalPrefix",
                    principalPrefix,
                    "a lower-case word and a colon, other than node:, server: and job:"));
        }
        groupsClaim = orDefault(groupsClaim, "groups");
        if (bindings == null || bindings.isEmpty()) {
            throw invalid("bindings: missing (expected: at least one group and its role)");
        }
        bindings = List.copyOf(bindings);
    }

    /** Refuses a list in which one provider could name the users of another. */
    public static void requireDistinct(List<OidcIssuer> issuers) {
        Set<String> urls = new HashSet<>();
        Set<String> prefixes = new HashSet<>();
        for (OidcIssuer each : issuers) {
            if (!urls.add(each.issuer())) {
                throw invalid(Names.message("issuer", each.issuer(), "each issuer once"));
            }
            if (!prefixes.add(each.principalPrefix())) {
                throw invalid(
                        Names.message("principalPrefix", each.principalPrefix(), "a different prefix for each issuer"));
            }
        }
    }

    private static String required(String field, @Nullable String value) {
        if (value == null || value.isBlank()) {
            throw invalid(field + ": missing (expected: a value)");
        }
        return value;
    }

    private static String orDefault(@Nullable String value, String fallback) {
        return value == null || value.isEmpty() ? fallback : value;
    }

    private static IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException(KEY + problem);
    }
}

package io.surestate.server.access.auth;

import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.Tokens;
import io.surestate.api.limits.WatchLimits;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.Token;
import io.surestate.manifest.Quantity;
import io.surestate.server.access.oidc.OidcIssuer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The {@code auth} section of the server configuration.
 *
 * @param bootstrapTokenSha256 SHA-256 of the first admin token, in hex. That token does not expire, but can be revoked.
 *     Default: none.
 * @param oidc Identity providers whose ID tokens are accepted. Default: none.
 * @param requestsPerSecond Request rate of one principal on one server, 1 to 1,000,000; admins are exempt. Default:
 *     {@code 2000}.
 * @param streamsPerPrincipal Open watches, log streams and exec sessions of one principal on one server, 1 to 2,000.
 *     Default: {@code 256}.
 * @param auditSize Disk space for this server's audit log, 16Mi to 16Gi. Default: {@code 512Mi}.
 * @param anonymousHealthChecks Serve {@code /healthz}, {@code /readyz} and the gRPC health check without credentials.
 *     Default: {@code false}.
 */
public record AuthConfig(
        String bootstrapTokenSha256,
        List<OidcIssuer> oidc,
        Integer requestsPerSecond,
        Integer streamsPerPrincipal,
        String auditSize,
        boolean anonymousHealthChecks) {

    public AuthConfig(
            @Nullable String bootstrapTokenSha256,
            @Nullable List<OidcIssuer> oidc,
            @Nullable Integer requestsPerSecond,
            @Nullable Integer streamsPerPrincipal,
            @Nullable String auditSize,
            boolean anonymousHealthChecks) {
        this.bootstrapTokenSha256 = bootstrapTokenSha256 == null ? "" : bootstrapTokenSha256.toLowerCase(Locale.ROOT);
        this.oidc = oidc == null ? List.of() : List.copyOf(oidc);
        this.requestsPerSecond =
                requestsPerSecond == null ? 2_000 : upTo("requestsPerSecond", requestsPerSecond, 1_000_000);
        this.streamsPerPrincipal = streamsPerPrincipal == null
                ? 256
                : upTo("streamsPerPrincipal", streamsPerPrincipal, WatchLimits.WATCHERS_MAX);
        this.auditSize = auditSize == null ? "512Mi" : auditSize;
        this.anonymousHealthChecks = anonymousHealthChecks;
        OidcIssuer.requireDistinct(this.oidc);
        if (!this.bootstrapTokenSha256.isEmpty() && !Tokens.isSha256(this.bootstrapTokenSha256)) {
            // Not quoted, since it may be the token itself.
            throw new IllegalArgumentException(
                    "auth.bootstrapTokenSha256: invalid (expected: the token's SHA-256 as 64 hex digits, not the token)");
        }
        if (auditBytes() < 16L << 20 || auditBytes() > 16L << 30) {
            throw new IllegalArgumentException(Names.message("auth.auditSize", this.auditSize, "16Mi-16Gi"));
        }
    }

    private static int upTo(String key, int value, int max) {
        if (value < 1 || value > max) {
            throw new IllegalArgumentException("auth." + key + ": " + value + " (expected: 1-" + max + ")");
        }
        return value;
    }

    /** The defaults, with this bootstrap token. */
    public static AuthConfig withBootstrapToken(String token) {
        return new AuthConfig(Tokens.sha256Hex(token), null, null, null, null, false);
    }

    public long auditBytes() {
        return Quantity.bytes("auth.auditSize", auditSize);
    }

    public Optional<Token> bootstrapToken() {
        return Optional.of(bootstrapTokenSha256)
                .filter(hash -> !hash.isEmpty())
                .map(hash -> Token.newBuilder()
                        .setId(Tokens.id(hash))
                        .setSha256(hash)
                        .setName(Roles.BOOTSTRAP)
                        .setRole(Role.ROLE_ADMIN)
                        .build());
    }
}

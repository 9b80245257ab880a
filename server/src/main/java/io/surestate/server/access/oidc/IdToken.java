package io.surestate.server.access.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.server.error.Refused;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A parsed token, not yet trusted, and the checks of its signature and claims. Each check throws {@link Refused}. */
record IdToken(SignedJWT jwt, JWTClaimsSet claims) {
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(60);
    /** OpenID Connect allows a {@code sub} of this length. */
    private static final Pattern USERNAME = Pattern.compile("[!-~]{1,255}");

    private static final Pattern TYPE = Pattern.compile("(?i)(application/)?(at\\+)?jwt");
    private static final int RSA_BITS_MIN = 2_048;

    /** When a token is valid. */
    record Validity(Instant notBefore, Instant expires) {
        void check(Instant now) {
            if (!now.minus(CLOCK_SKEW).isBefore(expires)) {
                throw refused("expired at " + expires + "; the server's clock reads " + now);
            }
            if (now.plus(CLOCK_SKEW).isBefore(notBefore)) {
                throw refused("is not valid before " + notBefore + "; the server's clock reads " + now);
            }
        }
    }

    static IdToken parse(String text) {
        IdToken token;
        try {
            SignedJWT jwt = SignedJWT.parse(text);
            token = new IdToken(jwt, jwt.getJWTClaimsSet());
        } catch (ParseException | RuntimeException e) {
            throw refused("is malformed or unsigned (expected: a signed JWT)");
        }
        JWSAlgorithm algorithm = token.jwt.getHeader().getAlgorithm();
        if (!JWSAlgorithm.Family.RSA.contains(algorithm) && !JWSAlgorithm.Family.EC.contains(algorithm)) {
            throw refused(Names.message("alg", algorithm.getName(), "an RSA or ECDSA algorithm"));
        }
        JOSEObjectType type = token.jwt.getHeader().getType();
        if (type != null && !TYPE.matcher(type.getType()).matches()) {
            throw refused(Names.message("typ", type.getType(), "JWT or at+jwt"));
        }
        return token;
    }

    /** A claim that is a string; empty otherwise. */
    String text(String claim) {
        return claims.getClaim(claim) instanceof String value ? value : "";
    }

    boolean isSignedBy(JWKSet keys) {
        return new JWKSelector(JWKMatcher.forJWSHeader(jwt.getHeader()))
                .select(keys).stream().anyMatch(this::verifies);
    }

    private boolean verifies(JWK key) {
        try {
            if (key instanceof RSAKey rsa) {
                return rsa.size() >= RSA_BITS_MIN && jwt.verify(new RSASSAVerifier(rsa));
            }
            return key instanceof ECKey ec && jwt.verify(new ECDSAVerifier(ec));
        } catch (JOSEException unsuitable) {
            return false;
        }
    }

    /** The issue time counts too: a token from a provider whose clock ran ahead would otherwise last for years. */
    Validity validity() {
        if (claims.getExpirationTime() == null) {
            throw refused("exp: missing (expected: an expiry)");
        }
        Instant notBefore = Stream.of(claims.getNotBeforeTime(), claims.getIssueTime())
                .filter(Objects::nonNull)
                .map(time -> time.toInstant())
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
        return new Validity(notBefore, claims.getExpirationTime().toInstant());
    }

    Identity.Builder identity(OidcIssuer issuer) {
        if (!claims.getAudience().contains(issuer.audience())) {
            throw refused(Names.message("aud", String.join(",", claims.getAudience()), issuer.audience()));
        }
        String principal = issuer.principalPrefix() + username(issuer);
        Object groups = claims.getClaim(issuer.groupsClaim());
        requireVerified(issuer.groupsClaim(), issuer);
        if (groups == null && hasOverage(issuer.groupsClaim())) {
            throw refused("of " + principal + " has no claim " + issuer.groupsClaim()
                    + " because of group overage: the user is in too many groups (expected: a provider that sends only the"
                    + " groups assigned to this application, or app roles with groupsClaim: roles)");
        }
        OidcIssuer.Binding binding = issuer.bindings().stream()
                .filter(each -> groups instanceof List<?> list
                        ? list.contains(each.group())
                        : each.group().equals(groups))
                .findFirst()
                .orElseThrow(() -> refused(
                        "of " + principal + " grants no role (expected: a group of auth.oidc.bindings in the claim "
                                + issuer.groupsClaim() + ")"));
        return Identity.newBuilder()
                .setPrincipal(principal)
                .setRole(Roles.named(binding.role()).orElseThrow())
                .setTenant(binding.tenant())
                .setMethod(AuthMethod.AUTH_METHOD_OIDC)
                .setExpiresMillis(validity().expires().plus(CLOCK_SKEW).toEpochMilli());
    }

    /** Entra ID replaces a long list of groups with a reference to its directory. */
    private boolean hasOverage(String groupsClaim) {
        return (claims.getClaim("_claim_names") instanceof Map<?, ?> elsewhere && elsewhere.containsKey(groupsClaim))
                || (groupsClaim.equals("groups") && claims.getClaim("hasgroups") != null);
    }

    private String username(OidcIssuer issuer) {
        String claim = issuer.usernameClaim();
        String name = text(claim);
        if (!USERNAME.matcher(name).matches()) {
            throw refused(Names.message(claim, name, "1-255 printable ASCII characters without spaces"));
        }
        requireVerified(claim, issuer);
        return name;
    }

    private void requireVerified(String claim, OidcIssuer issuer) {
        if (claims.getClaim("email_verified") == null && !issuer.requireEmailVerified()) {
            return;
        }
        String verified = Objects.toString(claims.getClaim("email_verified"), "");
        if (claim.equals("email") && !verified.equals("true")) {
            throw refused(Names.message("email_verified", verified, "true"));
        }
    }

    static Refused refused(String problem) {
        return Refused.of(ErrorCode.ERROR_CODE_UNAUTHENTICATED, "OIDC token " + problem);
    }
}

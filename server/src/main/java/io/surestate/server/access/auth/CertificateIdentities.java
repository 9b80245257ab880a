package io.surestate.server.access.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.Tokens;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Role;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Problems;
import io.surestate.server.error.Refused;
import io.surestate.tls.Certificates;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;

/** Reads the identity in a certificate's subject: CN is the name, O the role and OU the tenant. Other names grant nothing. Thread-safe. */
final class CertificateIdentities {
    /** An entry lives as long as a TLS session holds its certificate. */
    private final Map<X509Certificate, Identity> known = Collections.synchronizedMap(new WeakHashMap<>());

    Identity of(X509Certificate certificate) {
        return known.computeIfAbsent(certificate, CertificateIdentities::read);
    }

    static Identity ofPem(String pem) {
        try {
            return read(Certificates.parse(pem.getBytes(UTF_8)));
        } catch (CertificateException malformed) {
            throw Problems.invalid("certificate: unreadable (expected: PEM)");
        } catch (Refused noIdentity) {
            throw Problems.invalid(noIdentity.detail().getMessage());
        }
    }

    private static Identity read(X509Certificate certificate) {
        Optional<String> name = Certificates.attribute(certificate, "CN");
        Optional<Role> role = Certificates.attribute(certificate, "O").flatMap(Roles::named);
        String tenant = Certificates.attribute(certificate, "OU").orElse("");
        // Two tenants must not be read as none, which means all.
        boolean unclearTenant = tenant.isEmpty()
                && certificate.getSubjectX500Principal().getName().contains("OU=");
        if (name.isEmpty() || role.isEmpty() || unclearTenant) {
            throw refusal(
                    certificate,
                    "no unique identity (expected: one name as CN, one role as O, at most one tenant as OU)");
        }
        String prefix = switch (role.get()) {
            case ROLE_AGENT -> Authorizer.NODE_PREFIX;
            case ROLE_SERVER -> "server:";
            case ROLE_LOGIN -> "login:";
            default -> "";
        };
        Optional<String> problem = prefix.isEmpty()
                ? Roles.clientProblem(name.get(), role.get(), tenant)
                : Names.subdomainProblem("CN", name.get());
        if (problem.isPresent()) {
            throw refusal(certificate, problem.get());
        }
        return Identity.newBuilder()
                .setPrincipal(prefix + name.get())
                .setRole(role.get())
                .setTenant(prefix.isEmpty() ? tenant : "")
                .setMethod(AuthMethod.AUTH_METHOD_CERTIFICATE)
                .setCredentialId(id(certificate))
                .setExpiresMillis(Certificates.expiry(certificate).toEpochMilli())
                .build();
    }

    /** Of the signed part only: anybody can turn an ECDSA signature into another valid one, and would escape a revocation. */
    private static String id(X509Certificate certificate) {
        try {
            return Tokens.id(Tokens.sha256Hex(certificate.getTBSCertificate()));
        } catch (CertificateException malformed) {
            throw refusal(certificate, "malformed (expected: DER)");
        }
    }

    private static Refused refusal(X509Certificate certificate, String problem) {
        return Authenticator.refusal(Certificates.describe(certificate) + ": " + problem);
    }
}

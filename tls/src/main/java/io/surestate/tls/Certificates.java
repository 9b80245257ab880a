package io.surestate.tls;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Reads the fields of certificates, and names certificates in messages. */
public final class Certificates {
    private static final int NAME_CHARS_MAX = 200;

    private Certificates() {}

    /** Parses the first certificate of DER or PEM. */
    public static X509Certificate parse(byte[] encoded) throws CertificateException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
    }

    /** Such as {@code certificate CN=s1,O=server (serial 1f3a)}; safe to log whatever the certificate contains. */
    public static String describe(X509Certificate certificate) {
        return "certificate " + subject(certificate) + " (serial "
                + printable(certificate.getSerialNumber().toString(16)) + ")";
    }

    static String subject(X509Certificate certificate) {
        return printable(certificate.getSubjectX500Principal().getName());
    }

    static String printable(String text) {
        return text.substring(0, Math.min(text.length(), NAME_CHARS_MAX)).replaceAll("\\p{C}", "?");
    }

    /** The subject's attribute, such as {@code CN}; empty unless it occurs exactly once and no part of the subject is multi-valued. */
    public static Optional<String> attribute(X509Certificate certificate, String type) {
        try {
            List<Rdn> parts = new LdapName(certificate.getSubjectX500Principal().getName()).getRdns();
            List<Rdn> found = parts.stream()
                    .filter(part -> part.getType().equalsIgnoreCase(type))
                    .toList();
            boolean unambiguous = found.size() == 1 && parts.stream().allMatch(part -> part.size() == 1);
            return unambiguous && found.get(0).getValue() instanceof String value
                    ? Optional.of(value)
                    : Optional.empty();
        } catch (InvalidNameException malformed) {
            return Optional.empty();
        }
    }

    /** Whether the subject has one name and the role {@code server}. */
    static boolean isServer(X509Certificate certificate) {
        return attribute(certificate, "O").equals(Optional.of("server"))
                && attribute(certificate, "CN").isPresent();
    }

    /** The subject alternative names: host names and IP addresses. */
    public static List<String> hosts(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream().map(name -> String.valueOf(name.get(1))).toList();
        } catch (CertificateParsingException malformed) {
            return List.of();
        }
    }

    public static Instant expiry(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    /** Returns when the first of these certificates expires, or nothing if there is none. */
    public static Optional<Instant> firstExpiry(List<X509Certificate> certificates) {
        return certificates.stream().map(Certificates::expiry).min(Comparator.naturalOrder());
    }

    /** Why the certificate is not valid at that time. */
    public static Optional<String> validityProblem(X509Certificate certificate, Instant now) {
        Instant start = certificate.getNotBefore().toInstant();
        if (now.isBefore(start)) {
            return Optional.of(describe(certificate) + " is not valid before " + start + " (expected: correct clocks)");
        }
        if (now.isAfter(expiry(certificate))) {
            return Optional.of(describe(certificate) + " expired at " + expiry(certificate)
                    + " (expected: a renewed certificate, and correct clocks)");
        }
        return Optional.empty();
    }

    public static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    /** Says if no authority signed any of the chain. A diagnosis only: it does not validate the path. */
    static Optional<String> issuerProblem(List<X509Certificate> chain, List<X509Certificate> authorities) {
        if (chain.stream().anyMatch(link -> authorities.stream().anyMatch(ca -> isSignedBy(link, ca)))) {
            return Optional.empty();
        }
        String trusted = authorities.stream().map(Certificates::subject).collect(Collectors.joining(" or "));
        return Optional.of(describe(chain.get(0)) + " is from an unknown authority, "
                + printable(chain.get(0).getIssuerX500Principal().getName()) + " (expected: issued by "
                + printable(trusted) + ")");
    }
}

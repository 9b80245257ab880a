package io.surestate.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** One consistent reading of the trusted authorities and the program's own certificate. */
record TlsMaterial(List<X509Certificate> authorities, Optional<CertifiedKey> own) {
    Optional<String> validityProblem(Instant now) {
        return own.flatMap(key -> Certificates.validityProblem(key.certificate(), now));
    }

    Optional<String> issuerProblem() {
        return own.flatMap(key -> Certificates.issuerProblem(key.chain(), authorities));
    }

    /** Returns the longest-lived of the authorities that have signed a part of the own chain. */
    Optional<X509Certificate> anchor() {
        return own.flatMap(key -> authorities.stream()
                .filter(ca -> key.chain().stream().anyMatch(link -> Certificates.isSignedBy(link, ca)))
                .max(Comparator.comparing(Certificates::expiry)));
    }

    X509Certificate certificate() {
        return own.orElseThrow().certificate();
    }

    @Override
    public String toString() {
        return own.map(key -> key + ", valid until " + Certificates.expiry(key.certificate()) + "; ")
                        .orElse("") + "trusting "
                + Certificates.printable(
                        authorities.stream().map(Certificates::subject).collect(Collectors.joining(" and ")));
    }
}

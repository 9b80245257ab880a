package io.surestate.cli.doctor;

import io.surestate.api.v1.CredentialExpiry;
import io.surestate.api.v1.ServerDiagnostics;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the tokens, the certificates of others, and the collateral for attestation that expire soon. Pure. */
final class CredentialChecks {
    private CredentialChecks() {}

    private enum Kind {
        LOGIN("the certificates of login hosts", 30, "ssctl cluster renew: docs/operate/tls.md"),
        CLIENT("the certificates of clients", 30, "ssctl cluster renew: docs/operate/tls.md"),
        TOKEN("tokens", 30, "Replace those that are still needed with ssctl token create, and revoke the old ones"),
        REGION("the authorities of peer regions", 90, "Apply the peer's current ca.pem: docs/optional/regions.md"),
        AUTHORITY("the authorities of OIDC issuers or Redfish services", 30, "Put their successors into these files"),
        ATTESTATION(
                "parts of the collateral of attestation policies",
                14,
                "Trusted jobs stop without it. Apply fresh collateral: docs/optional/attestation.md"),
        EVIDENCE(
                "parts of the collateral of attested nodes",
                14,
                "Trusted jobs stop without it. Refresh it on their hosts or in the policy: docs/optional/attestation.md");

        private final String subject;
        private final int noticeDays;
        private final String advice;

        Kind(String subject, int noticeDays, String advice) {
            this.subject = subject;
            this.noticeDays = noticeDays;
            this.advice = advice;
        }
    }

    static List<Finding> of(List<ServerDiagnostics> servers) {
        return Stream.of(Kind.values())
                .flatMap(kind -> of(servers, kind).stream())
                .toList();
    }

    /** A server may not have seen a renewed certificate yet, so the latest expiry of each name counts. */
    private static Optional<Finding> of(List<ServerDiagnostics> servers, Kind kind) {
        Map<String, Long> expiries = servers.stream()
                .flatMap(server -> server.getCredentialsList().stream())
                .filter(credential -> credential.getKind().equalsIgnoreCase(kind.name()))
                .collect(Collectors.toMap(
                        CredentialExpiry::getName, CredentialExpiry::getExpiresMillis, Math::max, HashMap::new));
        long notice = servers.get(0).getTimeMillis()
                + Duration.ofDays(kind.noticeDays).toMillis();
        expiries.values().removeIf(expires -> expires > notice);
        return expiries.values().stream()
                .min(Comparator.naturalOrder())
                .map(first -> Finding.warning(
                        "certificates",
                        kind.subject + " expire, the first "
                                + (first > servers.get(0).getTimeMillis() ? "at " : "expired at ")
                                + Instant.ofEpochMilli(first) + ": " + ClusterChecks.names(expiries.keySet().stream()),
                        kind.advice));
    }
}

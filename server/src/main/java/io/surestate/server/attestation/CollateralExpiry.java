package io.surestate.server.attestation;

import io.surestate.api.Names;
import io.surestate.api.v1.AttestationPolicy;
import io.surestate.tls.Certificates;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;

/**
 * Says when a part of a policy's roots or collateral expires.
 *
 * @param item names that part in a message
 */
public record CollateralExpiry(String item, Instant expires) {
    /** Intel's collateral lasts 30 days, so a notice as long as that of certificates would never end. */
    public static final Duration NOTICE = Duration.ofDays(14);

    private static final Comparator<CollateralExpiry> ORDER = Comparator.comparing(CollateralExpiry::expires);

    /** Returns the first part to expire of which the policy has no longer-lived edition, or nothing if it is malformed. */
    public static Optional<CollateralExpiry> first(AttestationPolicy policy) {
        Map<List<?>, CollateralExpiry> newest = new LinkedHashMap<>();
        BiConsumer<List<?>, CollateralExpiry> add =
                (subject, edition) -> newest.merge(subject, edition, BinaryOperator.maxBy(ORDER));
        try {
            Collateral all = Collateral.parse("roots", List.of(policy.getRoots()))
                    .plus(Collateral.parse("collateral", policy.getCollateralList()));
            // The VCEKs of all chips have one subject, so the key tells certificates apart.
            all.certificates()
                    .forEach(certificate -> add.accept(
                            List.of(certificate.getPublicKey()),
                            new CollateralExpiry(
                                    Certificates.describe(certificate), Certificates.expiry(certificate))));
            all.crls().stream()
                    .filter(crl -> crl.getNextUpdate() != null)
                    .forEach(crl -> add.accept(
                            List.of(crl.getIssuerX500Principal()),
                            new CollateralExpiry(
                                    "revocation list of "
                                            + Names.shown(
                                                    crl.getIssuerX500Principal().getName()),
                                    crl.getNextUpdate().toInstant())));
            for (IntelDocument document : all.documents()) {
                String platform = document.body().path("fmspc").asText().toLowerCase(Locale.ROOT);
                add.accept(
                        List.of(document.id(), platform),
                        new CollateralExpiry(
                                platform.isEmpty() ? "QE identity" : "TCB info for " + Names.shown(platform),
                                document.nextUpdate()));
            }
        } catch (Refusal malformed) {
            return Optional.empty();
        }
        return newest.values().stream().min(ORDER);
    }

    /** Returns a warning for whoever applies a policy that has expired or is about to. */
    public static Optional<String> warning(AttestationPolicy policy, Instant now) {
        return first(policy)
                .filter(first -> first.expires.isBefore(now.plus(NOTICE)))
                .map(first -> "attestation/" + policy.getName() + ": the " + first.item
                        + (first.expires.isAfter(now) ? " expires at " : " expired at ") + first.expires
                        + "; without a current one, nodes are refused and their trusted jobs stop");
    }
}

package io.surestate.server.attestation;

import com.fasterxml.jackson.databind.JsonNode;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Traces certificates and documents to a policy's roots at one instant, and remembers when the first of all that it relied on expires.
 * Both vendors have chains of a fixed length: a root, one authority and the platform's key. Single use.
 */
final class Chains {
    private static final int KEY_CERT_SIGN = 5;

    private final List<X509Certificate> roots;
    private final Collateral collateral;
    private final Instant now;
    private Instant validUntil = Instant.MAX;

    record Chain(X509Certificate leaf, X509Certificate authority, X509Certificate root) {}

    private interface Signed {
        void verify(PublicKey key) throws GeneralSecurityException;
    }

    Chains(List<X509Certificate> roots, Collateral collateral, Instant now) {
        this.roots = roots;
        this.collateral = collateral;
        this.now = now;
    }

    Instant validUntil() {
        return validUntil;
    }

    /** Checks signatures and dates, but not revocation. */
    Chain of(String name, X509Certificate leaf) {
        // From the root down, so that no key is used before it is trusted.
        Chain chain = roots.stream()
                .flatMap(root -> collateral.certificates().stream()
                        .filter(authority -> !authority.equals(root)
                                && authority.getSubjectX500Principal().equals(leaf.getIssuerX500Principal()))
                        .filter(authority -> issued(root, authority) && issued(authority, leaf))
                        .map(authority -> new Chain(leaf, authority, root)))
                .max(Comparator.comparing((Chain found) -> isCurrent(found.authority()) && isCurrent(found.root())))
                .orElseThrow(() -> new Refusal(
                        name,
                        "not issued under a root of the policy",
                        "a chain to one, with its intermediate certificate in the collateral"));
        relyOn(name, leaf);
        relyOn("intermediate certificate", chain.authority());
        relyOn("root certificate", chain.root());
        return chain;
    }

    static boolean issued(X509Certificate issuer, X509Certificate subject) {
        boolean[] usage = issuer.getKeyUsage();
        return issuer.getSubjectX500Principal().equals(subject.getIssuerX500Principal())
                && issuer.getBasicConstraints() >= 0
                && (usage == null || usage[KEY_CERT_SIGN])
                && !subject.hasUnsupportedCriticalExtension()
                && signedBy(issuer, subject::verify);
    }

    private static boolean signedBy(X509Certificate issuer, Signed signed) {
        try {
            signed.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException | RuntimeException invalid) {
            // The signed object chooses the algorithm and its parameters, of which the JDK refuses some with unchecked
            // exceptions.
            return false;
        }
    }

    /** Any list of the issuer can revoke, so a node gains nothing by bringing an older one than the policy has. */
    void checkRevocation(String name, X509Certificate subject, X509Certificate issuer, boolean required) {
        List<X509CRL> lists = collateral.crls().stream()
                .filter(crl -> crl.getIssuerX500Principal().equals(issuer.getSubjectX500Principal()))
                .filter(crl -> signedBy(issuer, crl::verify)
                        && crl.getNextUpdate() != null
                        && !crl.hasUnsupportedCriticalExtension())
                .toList();
        Refusal.unless(lists.stream().noneMatch(crl -> crl.isRevoked(subject)), name, "revoked", "one that is not");
        String list = "revocation list for the " + name;
        Refusal.unless(!required || !lists.isEmpty(), list, "absent", "one of its issuer in the collateral");
        lists.stream()
                .max(Comparator.comparing((X509CRL crl) ->
                                !now.isBefore(crl.getThisUpdate().toInstant()))
                        .thenComparing(X509CRL::getNextUpdate))
                .ifPresent(crl -> relyOn(
                        list,
                        crl.getThisUpdate().toInstant(),
                        crl.getNextUpdate().toInstant()));
    }

    /** The newest current one of the wanted documents that a key directly under this root has signed. */
    JsonNode document(String name, X509Certificate root, Predicate<IntelDocument> wanted) {
        List<IntelDocument> documents =
                collateral.documents().stream().filter(wanted).toList();
        Refusal.unless(!documents.isEmpty(), name, "absent", "it in the collateral");
        List<X509Certificate> signers = collateral.certificates().stream()
                .filter(signer -> signer.getBasicConstraints() < 0 && issued(root, signer))
                .toList();
        record Genuine(IntelDocument document, X509Certificate signer) {}
        Genuine best = documents.stream()
                .flatMap(document -> signers.stream()
                        .filter(signer ->
                                Ecdsa.verifies(signer.getPublicKey(), document.signed(), document.signature()))
                        .map(signer -> new Genuine(document, signer)))
                .max(Comparator.comparing((Genuine one) -> isCurrent(
                                one.document().issued(), one.document().nextUpdate()))
                        .thenComparingInt(one -> one.document().evaluation())
                        .thenComparing(one -> one.document().issued())
                        .thenComparing(one -> isCurrent(one.signer())))
                .orElseThrow(() -> new Refusal(
                        name,
                        "no valid signature",
                        "the unchanged document, and the TCB signing certificate in the collateral"));
        relyOn(name, best.document().issued(), best.document().nextUpdate());
        relyOn("TCB signing certificate", best.signer());
        checkRevocation("TCB signing certificate", best.signer(), root, true);
        return best.document().body();
    }

    boolean isCurrent(X509Certificate certificate) {
        return isCurrent(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    private boolean isCurrent(Instant from, Instant until) {
        return !now.isBefore(from) && now.isBefore(until);
    }

    private void relyOn(String name, X509Certificate certificate) {
        relyOn(
                name,
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    private void relyOn(String name, Instant from, Instant until) {
        Refusal.unless(
                isCurrent(from, until),
                name,
                now.isBefore(from) ? "not valid before " + from : "expired at " + until,
                "a current one");
        validUntil = until.isBefore(validUntil) ? until : validUntil;
    }
}

package io.surestate.server.attestation;

import io.surestate.api.limits.AttestationLimits;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a verifier may draw on beside the report. None of it is believed before it is traced to a root. */
record Collateral(List<X509Certificate> certificates, List<X509CRL> crls, List<IntelDocument> documents) {
    private static final Pattern PEM =
            Pattern.compile("-----BEGIN (CERTIFICATE|X509 CRL)-----([^-]*+)-----END \\1-----");

    /** @param texts each PEM blocks, or one JSON document */
    static Collateral parse(String field, List<String> texts) {
        Collateral all = new Collateral(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (String text : texts) {
            if (text.stripLeading().startsWith("{")) {
                all.documents.add(IntelDocument.parse(text));
                continue;
            }
            Matcher block = PEM.matcher(text);
            Refusal.unless(
                    block.find(), field, "unknown text", "PEM certificates or revocation lists, or Intel's JSON");
            do {
                if (block.group(1).equals("CERTIFICATE")) {
                    all.certificates.add(certificate(field, base64(field, block.group(2))));
                } else {
                    all.crls.add(crl(field, base64(field, block.group(2))));
                }
            } while (block.find());
        }
        return all;
    }

    static Collateral of(List<X509Certificate> certificates) {
        return new Collateral(certificates, List.of(), List.of());
    }

    private static byte[] base64(String field, String text) {
        try {
            return Base64.getDecoder().decode(text.replaceAll("\\s", ""));
        } catch (IllegalArgumentException malformed) {
            throw new Refusal(field, "malformed PEM", "Base64");
        }
    }

    static X509Certificate certificate(String field, byte[] der) {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(definite(field, der));
        } catch (GeneralSecurityException | RuntimeException malformed) {
            // The JDK's parsers throw unchecked exceptions too.
            throw new Refusal(field, "a malformed certificate", "X.509");
        }
    }

    private static X509CRL crl(String field, byte[] der) {
        try {
            return (X509CRL) CertificateFactory.getInstance("X.509").generateCRL(definite(field, der));
        } catch (GeneralSecurityException | RuntimeException malformed) {
            throw new Refusal(field, "a malformed revocation list", "X.509");
        }
    }

    /** The JDK follows indefinite lengths, which DER forbids, by unbounded recursion. It also takes any other first byte for PEM. */
    private static InputStream definite(String field, byte[] der) {
        Bytes bytes = new Bytes(field, der);
        Refusal.unless(bytes.u8(0) == 0x30 && bytes.u8(1) != 0x80, field, "malformed", "DER");
        return new ByteArrayInputStream(der);
    }

    /** Each item may cost a signature check. */
    Collateral bounded() {
        int items = certificates.size() + crls.size() + documents.size();
        Refusal.unless(
                items <= AttestationLimits.EVIDENCE_ITEMS_MAX,
                "evidence",
                items + " items of collateral",
                "at most " + AttestationLimits.EVIDENCE_ITEMS_MAX);
        return this;
    }

    Collateral plus(Collateral more) {
        return new Collateral(
                both(certificates, more.certificates), both(crls, more.crls), both(documents, more.documents));
    }

    private static <T> List<T> both(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }
}

package io.surestate.tls;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/** Signs a text with a server's TLS key, for a reader that trusts its authority but cannot ask for it in a handshake. */
public final class ServerSignatures {
    /** No TLS handshake signs anything that begins so. */
    private static final String CONTEXT = "surestate server signature\0";

    private ServerSignatures() {}

    /** The certificate chain and the signature, as URL-safe base64 with a colon between them. */
    public static String sign(CertifiedKey signer, String text) {
        try {
            Signature signature = algorithm(signer.certificate());
            signature.initSign(signer.key());
            signature.update((CONTEXT + text).getBytes(StandardCharsets.UTF_8));
            byte[] chain = CertificateFactory.getInstance("X.509")
                    .generateCertPath(signer.chain())
                    .getEncoded();
            Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
            return base64.encodeToString(chain) + ":" + base64.encodeToString(signature.sign());
        } catch (GeneralSecurityException unusable) {
            throw new TlsException(signer + ": cannot sign: " + unusable.getMessage(), unusable);
        }
    }

    /** Returns the signer; throws {@link TlsException} unless it is a valid server certificate of one of the authorities. */
    public static X509Certificate verify(String signed, String text, List<X509Certificate> authorities) {
        try {
            String[] parts = signed.split(":", 2);
            var chain = CertificateFactory.getInstance("X.509")
                    .generateCertPath(
                            new ByteArrayInputStream(Base64.getUrlDecoder().decode(parts[0])));
            PKIXParameters trust = new PKIXParameters(
                    authorities.stream().map(ca -> new TrustAnchor(ca, null)).collect(Collectors.toSet()));
            trust.setRevocationEnabled(false);
            CertPathValidator.getInstance("PKIX").validate(chain, trust);
            X509Certificate signer = (X509Certificate) chain.getCertificates().get(0);
            Signature signature = algorithm(signer);
            signature.initVerify(signer.getPublicKey());
            signature.update((CONTEXT + text).getBytes(StandardCharsets.UTF_8));
            if (!Certificates.isServer(signer)
                    || !signature.verify(Base64.getUrlDecoder().decode(parts[1]))) {
                throw new GeneralSecurityException("not signed by a server");
            }
            return signer;
        } catch (GeneralSecurityException | IllegalArgumentException | IndexOutOfBoundsException invalid) {
            throw new TlsException(Certificates.printable(String.valueOf(invalid.getMessage())), invalid);
        }
    }

    private static Signature algorithm(X509Certificate certificate) throws GeneralSecurityException {
        String key = certificate.getPublicKey().getAlgorithm();
        return Signature.getInstance(
                switch (key) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> key;
                });
    }
}

package io.surestate.tls;

import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A private key with its certificate.
 *
 * @param chain the certificate, then any intermediates
 */
public record CertifiedKey(List<X509Certificate> chain, PrivateKey key) {
    public CertifiedKey {
        chain = List.copyOf(chain);
    }

    /** Reads PEM files, which may be one and the same; throws {@link TlsException} unless they match. */
    public static CertifiedKey read(Path cert, Path key) {
        List<X509Certificate> chain = Pem.certificates(cert);
        return new CertifiedKey(chain, Pem.privateKey(key, chain.get(0)));
    }

    /** As {@link #read}, from PEM texts that messages call {@code source}. */
    public static CertifiedKey parse(String source, String cert, String key) {
        List<X509Certificate> chain = Pem.certificates(source, cert);
        return new CertifiedKey(chain, Pem.privateKey(source, key, chain.get(0)));
    }

    public X509Certificate certificate() {
        return chain.get(0);
    }

    @Override
    public String toString() {
        return Certificates.describe(certificate());
    }
}

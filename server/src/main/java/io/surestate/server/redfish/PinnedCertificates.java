package io.surestate.server.redfish;

import io.surestate.api.Checksums;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Accepts a server by the SHA-256 of its own certificate, whatever names, dates and issuer that has. Immutable. */
final class PinnedCertificates extends X509ExtendedTrustManager {
    private final Set<String> fingerprints;

    /** @param fingerprints in hexadecimal, with or without colons */
    PinnedCertificates(List<String> fingerprints) {
        this.fingerprints = fingerprints.stream()
                .map(text -> text.replace(":", "").toLowerCase(Locale.ROOT))
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        byte[] digest = Checksums.sha256().digest(chain[0].getEncoded());
        if (!fingerprints.contains(HexFormat.of().formatHex(digest))) {
            throw new CertificateException(
                    "certificate: " + HexFormat.ofDelimiter(":").withUpperCase().formatHex(digest)
                            + " (expected: one of fingerprints)");
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("only servers are pinned");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}

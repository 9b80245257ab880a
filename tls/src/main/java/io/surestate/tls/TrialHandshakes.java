package io.surestate.tls;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Tries certificates that are not in use. Each method returns why the handshake failed, or nothing. */
final class TrialHandshakes {
    private static final int CONNECT_MILLIS_MAX = 2_000;
    private static final int ANSWER_MILLIS_MAX = 5_000;
    private static final int BUFFER_BYTES = 1 << 17;
    /** A turn moves one record in each direction, and a handshake has fewer records than this. */
    private static final int TURNS = 32;
    /** An HTTP/2 client begins with this text and an empty SETTINGS frame. */
    private static final String HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

    private TrialHandshakes() {}

    /** Connects to the client port of a server, which may take seconds. */
    static Optional<String> withServer(TlsMaterial client, InetSocketAddress server) {
        try (Socket plain = new Socket()) {
            plain.connect(new InetSocketAddress(server.getHostString(), server.getPort()), CONNECT_MILLIS_MAX);
            plain.setSoTimeout(ANSWER_MILLIS_MAX);
            try (SSLSocket socket = (SSLSocket) new ContextVersion(client, true)
                    .context
                    .getSocketFactory()
                    .createSocket(plain, server.getHostString(), server.getPort(), true)) {
                SSLParameters parameters = parameters(true);
                parameters.setApplicationProtocols(new String[] {"h2"});
                socket.setSSLParameters(parameters);
                socket.getOutputStream().write(HTTP2_PREFACE.getBytes(StandardCharsets.US_ASCII));
                // In TLS 1.3, only the server's first data shows that it has accepted the client.
                if (socket.getInputStream().read() < 0) {
                    throw new EOFException();
                }
                return Optional.empty();
            }
        } catch (IOException failed) {
            // A refusal arrives as an alert, a reset or the end of the stream, and must read the same each time.
            return Optional.of(
                    failed.getCause() instanceof CertificateException untrusted
                            ? String.valueOf(untrusted.getMessage())
                            : "it does not accept " + Certificates.describe(client.certificate())
                                    + " (expected: an authority that it trusts, and correct clocks)");
        }
    }

    /**
     * Shakes hands in memory with a client that has no certificate.
     *
     * @param host is the name that the client has dialed, or empty if any will do
     */
    static Optional<String> asServer(TlsMaterial server, List<X509Certificate> trustedByClient, String host) {
        SSLEngine from = new ContextVersion(new TlsMaterial(trustedByClient, Optional.empty()), true)
                .context.createSSLEngine(host, 1);
        from.setUseClientMode(true);
        from.setSSLParameters(parameters(!host.isEmpty()));
        SSLEngine to = new ContextVersion(server, true).context.createSSLEngine();
        to.setUseClientMode(false);
        ByteBuffer up = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer down = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer data = ByteBuffer.allocate(BUFFER_BYTES);
        try {
            for (int turn = 0; turn < TURNS; turn++) {
                step(from, down, up, data);
                step(to, up, down, data);
            }
            return Optional.empty();
        } catch (SSLException failed) {
            return Optional.of(String.valueOf(failed.getMessage()));
        }
    }

    /** Verifies a chain as a server does that trusts these authorities. */
    static Optional<String> asClient(List<X509Certificate> chain, List<X509Certificate> trustedByServer) {
        try {
            new PeerVerifier(trustedByServer, false)
                    .checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
            return Optional.empty();
        } catch (GeneralSecurityException | IOException refused) {
            return Optional.of(String.valueOf(refused.getMessage()));
        }
    }

    private static SSLParameters parameters(boolean verifyHost) {
        SSLParameters parameters = new SSLParameters();
        parameters.setProtocols(new String[] {TlsContexts.PROTOCOL});
        if (verifyHost) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        return parameters;
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out, ByteBuffer data) throws SSLException {
        engine.wrap(ByteBuffer.allocate(0), out);
        engine.unwrap(in.flip(), data);
        in.compact();
        Optional.ofNullable(engine.getDelegatedTask()).ifPresent(Runnable::run);
    }
}

package io.surestate.server.access.auth;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.surestate.api.Headers;
import io.surestate.server.api.Callers;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * What a caller presented. A token takes precedence over a certificate.
 *
 * @param authorization the header of that name
 * @param certificate verified by the TLS handshake
 * @param forwarded the encoded identity that another server vouches for
 * @param source the caller's address
 */
public record Credentials(
        Optional<String> authorization,
        Optional<X509Certificate> certificate,
        Optional<ByteString> forwarded,
        String source) {

    static Credentials of(ServerCall<?, ?> call, Metadata headers) {
        Optional<String> authorization = Optional.ofNullable(headers.get(Headers.AUTHORIZATION));
        return new Credentials(
                authorization,
                authorization.isPresent()
                        ? Optional.empty()
                        : Optional.ofNullable(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                                .flatMap(Credentials::certificate),
                Optional.ofNullable(headers.get(Callers.FORWARDED)).map(ByteString::copyFrom),
                source(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
    }

    public static String source(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress remote ? remote.getAddress().getHostAddress() : "";
    }

    private static Optional<X509Certificate> certificate(SSLSession session) {
        try {
            return Optional.of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException none) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return "credentials from " + source;
    }
}

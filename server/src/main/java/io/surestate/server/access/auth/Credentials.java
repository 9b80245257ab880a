package io.surestate.server.access.auth;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.surestate.api.Headers;
import io.surestate.server.api.Callers;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * What a caller presented. A token takes precedence over a certificate.
 *
 * @param authorization the header of that name
 * @param chain is the caller's certificate and its intermediates, verified by the TLS handshake
 * @param forwarded the encoded identity that another server vouches for
 * @param person is whom the caller claims to act for
 * @param source the caller's address
 */
public record Credentials(
        Optional<String> authorization,
        List<X509Certificate> chain,
        Optional<ByteString> forwarded,
        Optional<String> person,
        String source) {

    static Credentials of(ServerCall<?, ?> call, Metadata headers) {
        Optional<String> authorization = Optional.ofNullable(headers.get(Headers.AUTHORIZATION));
        return new Credentials(
                authorization,
                authorization.isPresent()
                        ? List.of()
                        : Optional.ofNullable(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                                .map(Credentials::chainOf)
                                .orElse(List.of()),
                Optional.ofNullable(headers.get(Callers.FORWARDED)).map(ByteString::copyFrom),
                person(headers),
                source(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
    }

    static Optional<String> person(Metadata headers) {
        return person(Stream.ofNullable(headers.getAll(Headers.ON_BEHALF_OF))
                .flatMap(Streams::stream)
                .toList());
    }

    /** Joins repeated headers, which makes an invalid name. Otherwise one that a proxy has passed on could replace the portal's own. */
    public static Optional<String> person(List<String> headers) {
        return headers.isEmpty() ? Optional.empty() : Optional.of(String.join(",", headers));
    }

    public static String source(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress remote ? remote.getAddress().getHostAddress() : "";
    }

    Optional<X509Certificate> certificate() {
        return chain.isEmpty() ? Optional.empty() : Optional.of(chain.get(0));
    }

    private static List<X509Certificate> chainOf(SSLSession session) {
        try {
            return Stream.of(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    @Override
    public String toString() {
        return "credentials from " + source;
    }
}

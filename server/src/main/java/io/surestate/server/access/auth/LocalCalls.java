package io.surestate.server.access.auth;

import com.google.common.collect.Streams;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.inprocess.AnonymousInProcessSocketAddress;
import io.surestate.api.Headers;
import io.surestate.tls.Certificates;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.stream.Stream;

/** Carries the credentials of an HTTP request over the in-process channel. These headers mean nothing on a network connection. */
public final class LocalCalls {
    private static final Metadata.Key<String> SOURCE =
            Metadata.Key.of("surestate-source", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<byte[]> CERTIFICATE =
            Metadata.Key.of("surestate-certificate-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private LocalCalls() {}

    public static Metadata headers(Credentials credentials) {
        Metadata headers = new Metadata();
        headers.put(SOURCE, credentials.source());
        credentials.authorization().ifPresent(value -> headers.put(Headers.AUTHORIZATION, value));
        credentials.chain().forEach(certificate -> headers.put(CERTIFICATE, encode(certificate)));
        credentials.person().ifPresent(value -> headers.put(Headers.ON_BEHALF_OF, value));
        return headers;
    }

    /** Empty unless the call comes from this process. */
    static Optional<Credentials> credentials(ServerCall<?, ?> call, Metadata headers) {
        if (!(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof AnonymousInProcessSocketAddress)) {
            return Optional.empty();
        }
        return Optional.of(new Credentials(
                Optional.ofNullable(headers.get(Headers.AUTHORIZATION)),
                Stream.ofNullable(headers.getAll(CERTIFICATE))
                        .flatMap(Streams::stream)
                        .map(LocalCalls::decode)
                        .toList(),
                Optional.empty(),
                Credentials.person(headers),
                String.valueOf(headers.get(SOURCE))));
    }

    private static byte[] encode(X509Certificate verified) {
        try {
            return verified.getEncoded();
        } catch (CertificateException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static X509Certificate decode(byte[] verified) {
        try {
            return Certificates.parse(verified);
        } catch (CertificateException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}

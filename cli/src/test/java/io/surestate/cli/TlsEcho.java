package io.surestate.cli;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.surestate.api.Headers;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.WhoAmIRequest;
import io.surestate.api.v1.WhoAmIResponse;
import io.surestate.tls.CertificateAuthority;
import io.surestate.tls.CertifiedKey;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsContexts;
import io.surestate.tls.TlsFiles;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/**
 * A server with an authority of its own. It answers WhoAmI with the caller's token as the principal, and the caller's
 * address as the credential's id.
 */
public final class TlsEcho implements AutoCloseable {
    /** A call with this token gets no answer. */
    public static final String HANG = "hang";

    private static final Context.Key<Identity> CALLER = Context.key("caller");

    public final List<String> tokens = new CopyOnWriteArrayList<>();
    public final CountDownLatch cancelled = new CountDownLatch(1);
    public volatile long expiresMillis;

    private final Path ca;
    private final Server server;

    /** Creates the directory. */
    public TlsEcho(Path directory) throws IOException {
        var validity = CertificateAuthority.Validity.from(InstantSource.system().instant(), Duration.ofDays(1));
        CertificateAuthority authority = CertificateAuthority.create(validity);
        CertifiedKey own =
                authority.issue(CertificateAuthority.subject("s1", "server", ""), List.of("127.0.0.1"), validity);
        ca = Files.writeString(
                Files.createDirectories(directory).resolve("ca.pem"),
                Pem.encode(authority.signer().chain()));
        TlsStore store = TlsStore.ofServer(
                new TlsFiles(
                        ca,
                        Files.writeString(directory.resolve("server.pem"), Pem.encode(own.chain())),
                        Files.writeString(directory.resolve("server.key"), Pem.encode(own.key()))),
                "s1");
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .sslContext(TlsContexts.grpcServer(TlsContexts.trustingAnyRole(store, failure -> {})))
                .addService(new Echo())
                .intercept(new Recorder())
                .build()
                .start();
    }

    public Path ca() {
        return ca;
    }

    public String address() {
        return "127.0.0.1:" + server.getPort();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private final class Recorder implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            String header = headers.get(Headers.AUTHORIZATION);
            Identity caller = Identity.newBuilder()
                    .setPrincipal(header == null ? "anonymous" : header.replace("Bearer ", ""))
                    .setCredentialId(String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)))
                    .setMethod(AuthMethod.AUTH_METHOD_TOKEN)
                    .setExpiresMillis(expiresMillis)
                    .build();
            return Contexts.interceptCall(Context.current().withValue(CALLER, caller), call, headers, next);
        }
    }

    private final class Echo extends AccessGrpc.AccessImplBase {
        @Override
        public void whoAmI(WhoAmIRequest request, StreamObserver<WhoAmIResponse> reply) {
            Identity caller = CALLER.get();
            ((ServerCallStreamObserver<?>) reply).setOnCancelHandler(cancelled::countDown);
            tokens.add(caller.getPrincipal());
            if (!caller.getPrincipal().equals(HANG)) {
                reply.onNext(WhoAmIResponse.newBuilder().setIdentity(caller).build());
                reply.onCompleted();
            }
        }
    }
}
